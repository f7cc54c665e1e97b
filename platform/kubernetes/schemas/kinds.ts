import type { Kind } from './openapi.ts';

const of = (group: string, version: string, names: string[]): Kind[] => names.map((kind) => ({ group, version, kind }));

/** The Kubernetes kinds that the charts render. kubeconform reports any kind that is missing here. */
export const kinds: Kind[] = [
  ...of('', 'v1', ['ConfigMap', 'Namespace', 'PersistentVolumeClaim', 'Secret', 'Service', 'ServiceAccount']),
  ...of('apps', 'v1', ['Deployment', 'StatefulSet']),
  ...of('autoscaling', 'v2', ['HorizontalPodAutoscaler']),
  ...of('batch', 'v1', ['CronJob', 'Job']),
  ...of('networking.k8s.io', 'v1', ['Ingress', 'NetworkPolicy']),
  ...of('policy', 'v1', ['PodDisruptionBudget']),
  ...of('rbac.authorization.k8s.io', 'v1', ['Role', 'RoleBinding']),
  ...of('scheduling.k8s.io', 'v1', ['PriorityClass']),
  ...of('tradewind.dev', 'v1alpha1', ['ResilientService']),
  ...of('monitoring.coreos.com', 'v1', ['PrometheusRule', 'ServiceMonitor']),
  ...of('kafka.strimzi.io', 'v1', ['Kafka', 'KafkaNodePool', 'KafkaTopic', 'KafkaUser']),
];
