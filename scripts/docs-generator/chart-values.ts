/** The parts of a chart's values schema that are used here. */
export interface ValuesSchema {
  properties: Record<string, object>;
  definitions: Record<string, object>;
}

/** Values that mean the same in charts/operator as in charts/service. */
const SHARED = [
  'command',
  'args',
  'minReadySeconds',
  'network',
  'env',
  'envFrom',
  'volumes',
  'volumeMounts',
  'serviceAccount',
  'nodeSelector',
  'tolerations',
  'affinity',
  'priorityClassName',
  'topologySpreadConstraints',
  'spread',
  'evictAfterSeconds',
  'podLabels',
  'podAnnotations',
  'deploymentAnnotations',
  'development',
];
const SHARED_GLOBALS = [
  'commonLabels',
  'assignedUser',
  'networkPolicy',
  'nodeSelector',
  'tolerations',
  'affinity',
  'priorityClassName',
  'topologySpreadConstraints',
  'env',
  'envFrom',
  'volumes',
  'volumeMounts',
];

/** Returns the schema of the operator's values, with those that it shares taken from the service's. */
export function withSharedValues(operator: ValuesSchema, service: ValuesSchema): ValuesSchema {
  const pick = (names: string[], { properties }: Pick<ValuesSchema, 'properties'>) =>
    Object.fromEntries(Object.entries(properties).filter(([name]) => names.includes(name)));
  const global = { type: 'object', properties: pick(SHARED_GLOBALS, service.properties.global as ValuesSchema) };
  return {
    ...operator,
    properties: { ...operator.properties, ...pick(SHARED, service), global },
    definitions: service.definitions,
  };
}
