# For OPA Gatekeeper: demands replicas and encryption of Ashlar's classes, and refuses claim labels that lower either.
# Apply it twice, because Gatekeeper creates the constraint's kind from the template.
apiVersion: templates.gatekeeper.sh/v1
kind: ConstraintTemplate
metadata:
  name: ashlarprotection
spec:
  crd:
    spec:
      names: {kind: AshlarProtection}
      validation:
        openAPIV3Schema:
          type: object
          properties:
            minReplicas: {type: integer, description: Copies besides the first, as in ashlar.io/replicas.}
            encryption: {type: boolean, description: Whether volumes must be encrypted.}
  targets:
    - target: admission.k8s.gatekeeper.sh
      rego: |
        package ashlarprotection

        subject := input.review.object

        is_class {
          subject.kind == "StorageClass"
          subject.provisioner == "csi.ashlar.io"
        }

        settings := object.get(subject, "parameters", {}) {
          is_class
        }

        settings := subject.parameters {
          subject.kind == "VolumeAttributesClass"
          subject.driverName == "csi.ashlar.io"
        }

        # A claim that is being deleted must still be able to lose its finalizers.
        settings := subject.metadata.labels {
          subject.kind == "PersistentVolumeClaim"
          not subject.metadata.deletionTimestamp
        }

        # Keys ignore case and separators, and have an alias.
        values(name) := {lower(trim_space(value)) |
          some key
          value := settings[key]
          [prefix, spelling] := split(lower(trim_space(key)), "/")
          prefix == {"ashlar.io", "storageos.com"}[_]
          regex.replace(spelling, `[-_.]`, "") == name
        }

        replicas[value] {
          value := values("replicas")[_]
          value != "auto"
        }

        # auto, which is the default, guarantees only two copies.
        replicas["1"] {
          values("replicas")["auto"]
        }

        replicas["1"] {
          is_class
          count(values("replicas")) == 0
        }

        encryption[value] {
          value := values("encryption")[_]
        }

        encryption["false"] {
          is_class
          count(values("encryption")) == 0
        }

        is_enough(value) {
          to_number(regex.find_all_string_submatch_n(`^\+?0*([0-9])$`, value, 1)[0][1]) >= input.parameters.minReplicas
        }

        violation[{"msg": message}] {
          input.parameters.minReplicas
          replicas[value]
          not is_enough(value)
          message := sprintf("ashlar.io/replicas is %s, and must be at least %d", [value, input.parameters.minReplicas])
        }

        violation[{"msg": message}] {
          input.parameters.encryption
          encryption[value]
          not {"true", "yes", "on", "enabled", "1"}[value]
          message := sprintf("ashlar.io/encryption is %s, and must be true", [value])
        }
---
apiVersion: constraints.gatekeeper.sh/v1beta1
kind: AshlarProtection
metadata:
  name: replicated-and-encrypted
spec:
  match:
    kinds:
      - {apiGroups: [storage.k8s.io], kinds: [StorageClass, VolumeAttributesClass]}
      - {apiGroups: [""], kinds: [PersistentVolumeClaim]}
  parameters: {minReplicas: 1, encryption: true}
