# Refuses claims that would get an unencrypted Ashlar volume. Bound claims and those of other drivers are not affected.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ashlar-require-encryption
spec:
  failurePolicy: Fail
  # The policy is evaluated once for each class.
  paramKind: {apiVersion: storage.k8s.io/v1, kind: StorageClass}
  matchConstraints:
    resourceRules:
      # Labels can change until the volume is provisioned.
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [persistentvolumeclaims]}
  matchConditions:
    - name: unbound
      expression: object.spec.?volumeName.orValue("") == "" && !has(object.metadata.deletionTimestamp)
    - name: of-this-ashlar-class
      expression: >-
        params.provisioner == "csi.ashlar.io" &&
        params.metadata.name == object.metadata.?annotations[?"volume.beta.kubernetes.io/storage-class"].orValue(
          object.spec.?storageClassName.orValue(""))
  variables:
    # Keys ignore case and separators, and have an alias.
    - name: key
      expression: '"(?i)^(ashlar[.]io|storageos[.]com)/[-_.]*" + "encryption".split("").join("[-_.]*") + "[-_.]*$"'
    - {name: labels, expression: "object.metadata.?labels.orValue({})"}
    - {name: parameters, expression: "params.?parameters.orValue({})"}
    - {name: ofClaim, expression: "variables.labels.filter(k, k.matches(variables.key)).map(k, variables.labels[k])"}
    - {name: ofClass, expression: "variables.parameters.filter(k, k.matches(variables.key)).map(k, variables.parameters[k])"}
    # A label overrides the class.
    - {name: settings, expression: "size(variables.ofClaim) > 0 ? variables.ofClaim : variables.ofClass"}
  validations:
    - expression: size(variables.settings) > 0 && variables.settings.all(value, value == "true")
      message: 'Ashlar volumes must be encrypted: use an encrypted class, or label the claim with ashlar.io/encryption: "true"'
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ashlar-require-encryption
spec:
  policyName: ashlar-require-encryption
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
