apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../node
nameSuffix: -n2
labels:
  - pairs:
      tally.example/node: n2
    includeSelectors: true
patches:
  - target:
      kind: StatefulSet
    patch: |-
      - op: replace
        path: /spec/template/spec/volumes/0/secret/secretName
        value: tally-n2
      - op: add
        path: /spec/template/metadata/labels/tally.example~1address
        value: first
