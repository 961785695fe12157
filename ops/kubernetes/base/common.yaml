# The address for programs that know only one. It leads only to nodes that can record. `Local` keeps the caller's
# address, which the nodes need for their limits for each source.
apiVersion: v1
kind: Service
metadata:
  name: tally
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector:
    app.kubernetes.io/name: tally
  ports:
    - { name: https, port: 443, targetPort: api }
---
# The address for the chairs' page and the results page. Without a majority no node is ready, but each can still serve
# them. The chairs' page sends a report to the other nodes if this one cannot record it.
apiVersion: v1
kind: Service
metadata:
  name: tally-pages
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  # A pod that keeps crashing still gets callers here. So the node of the cards' second address, n3, is left out.
  selector:
    app.kubernetes.io/name: tally
    tally.example/address: first
  ports:
    - { name: https, port: 443, targetPort: api }
---
# When machines are drained, a node may stop only while all others are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: tally
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: tally
