# Built by deploy/dev/manual. The hooks take the home page from README.md, and the navigation from docs/contents.md.
site_name: Ashlar
site_description: Replicated block storage for Kubernetes
site_dir: target/manual
strict: true
hooks: [deploy/dev/lib/manual_hooks.py]
plugins:
  - search
  - redirects:
      # Pages of earlier releases. guides/small-clusters.md is still a file, because released programs print its path.
      redirect_maps:
        guides/backup-encryption.md: guides/backup.md#encrypt-a-target
        guides/backup-files.md: guides/restore.md#copy-files-out
        guides/backup-tools.md: guides/backup.md#back-up-with-velero
        guides/certificates.md: guides/access.md#certificates-and-join-tokens
        guides/data-locality.md: guides/placement.md#how-pods-are-steered
        guides/disk-classes.md: guides/disks.md#disk-classes
        guides/history.md: guides/rewind.md#find-a-restore-point
        guides/import-export.md: guides/migrate.md#import-or-export-an-image
        guides/linked-clones.md: guides/snapshots.md#make-a-linked-clone
        guides/move-disks.md: guides/disks.md#move-disks-to-another-node
        guides/nodes-and-disks.md: guides/nodes.md
        guides/operation-manifests.md: guides/operations.md#run-an-operation-from-a-manifest
        guides/recovery-kit.md: guides/recovery.md#keep-a-recovery-kit
        guides/self-service.md: guides/access.md#self-service-for-developers
        guides/single-sign-on.md: guides/access.md#publish-the-web-ui
        guides/standby.md: guides/mirrors.md#keep-a-single-standby
        guides/switchover.md: guides/mirrors.md#switch-single-standbys-over
        guides/trash.md: guides/restore.md#use-the-trash
        guides/verify-backups.md: guides/backup.md#verify-backups
        guides/web-ui.md: guides/monitoring.md#web-ui
not_in_nav: |
  /source/
  /guides/small-clusters.md
  /contents.md
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
theme:
  name: material
  font: false
  features: [content.code.copy, navigation.tabs, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: blue grey}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue grey}
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # The same anchors as in a repository browser.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
