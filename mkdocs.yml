# Built by deploy/dev/manual. The hooks take the home page from README.md, and the navigation from docs/contents.md.
site_name: Ashlar
site_description: Replicated block storage for Kubernetes
site_dir: target/manual
strict: true
hooks: [deploy/dev/lib/manual_hooks.py]
plugins:
  - search
not_in_nav: |
  /source/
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
