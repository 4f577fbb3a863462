# Proves who the user is: the API server records the creator in the spec. No certificate is ever issued, but the API
# requires a well-formed request. This one is for CN=ashlar-session, and its key was discarded.
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata:
  labels: {app.kubernetes.io/name: ashlar, app.kubernetes.io/component: session}
spec:
  signerName: ashlar.io/session
  usages: [digital signature]
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIVE1Ic0NBUUF3R1RFWE1CVUdBMVVFQXd3T1lYTm9iR0Z5TFhObGMzTnBiMjR3V1RBVEJnY3Foa2pPUFFJQgpCZ2dxaGtqT1BRTUJCd05DQUFUbFhHUk9raFF0Q012Y016ZkZ4bmpIWi9FSXIvZUVCV1ZKcnFZT3dTWVJGSkZsCmxialUwSnZQZ2RYY2lPSmxHTTNxeEE5TmJjRWowY1p2VEdZQnBnVFNvQUF3Q2dZSUtvWkl6ajBFQXdJRFNBQXcKUlFJZ0xOcnZyL1R2czBuNTBWalNOSVY0bGtuWWc0amM5aUk4b0tHTDVmV0cwamtDSVFENzVjbHh5aFZTOS95ZwoyVUEybk1mdGUzQ09vamZxdEdVcnNTWGtkc2tka1E9PQotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K
