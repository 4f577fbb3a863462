version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      maven: {update-types: [minor, patch]}
  - package-ecosystem: npm
    directory: /controller/ui
    schedule: {interval: weekly}
    groups:
      npm: {update-types: [minor, patch]}
  # The chart's sidecars. Dependabot edits only an unquoted image on a line of its own.
  - package-ecosystem: docker
    directory: /deploy/helm/ashlar
    schedule: {interval: weekly}
    ignore: [{dependency-name: ashlar}]
    groups:
      sidecars: {patterns: ["*"]}
  - package-ecosystem: gomod
    directories: [/sanity-tests/go/*, /sanity-tests/kubernetes/ecosystem, /sanity-tests/kubernetes/tools/*]
    schedule: {interval: weekly}
    groups:
      go: {update-types: [minor, patch]}
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/toolchain]
    schedule: {interval: weekly}
    groups:
      actions: {patterns: ["*"]}
