# Leaves out PostgreSQL and Redis. Set store-url and lease-url in the Secret starling-node.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: '{$patch: delete, apiVersion: v1, kind: ConfigMap, metadata: {name: starling-database-init, namespace: starling}}'
  - patch: '{$patch: delete, apiVersion: v1, kind: Service, metadata: {name: starling-database, namespace: starling}}'
  - patch: '{$patch: delete, apiVersion: apps/v1, kind: StatefulSet, metadata: {name: starling-database, namespace: starling}}'
  - patch: '{$patch: delete, apiVersion: v1, kind: Service, metadata: {name: starling-redis, namespace: starling}}'
  - patch: '{$patch: delete, apiVersion: apps/v1, kind: StatefulSet, metadata: {name: starling-redis, namespace: starling}}'
  - patch: '{$patch: delete, apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: starling-database, namespace: starling}}'
  - patch: '{$patch: delete, apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: starling-redis, namespace: starling}}'
