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
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/toolchain]
    schedule: {interval: weekly}
    groups:
      actions: {patterns: ["*"]}
