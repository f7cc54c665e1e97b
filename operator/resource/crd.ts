import { z } from 'zod';
import {
  API_GROUP,
  API_VERSION,
  KIND,
  PLURAL,
  resilientServiceSpec,
  resilientServiceStatus,
} from './resilient-service.ts';

type Json = { [name: string]: Json | Json[] | string | number | boolean };

/** Builds the CustomResourceDefinition from the zod schemas that also define the TypeScript types. */
export function customResourceDefinition(): object {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${PLURAL}.${API_GROUP}` },
    spec: {
      group: API_GROUP,
      scope: 'Namespaced',
      names: {
        kind: KIND,
        listKind: `${KIND}List`,
        plural: PLURAL,
        singular: KIND.toLowerCase(),
        shortNames: ['rsvc'],
      },
      versions: [
        {
          name: API_VERSION,
          served: true,
          storage: true,
          subresources: {
            status: {},
            scale: {
              specReplicasPath: '.spec.replicas',
              statusReplicasPath: '.status.replicas',
              labelSelectorPath: '.status.selector',
            },
          },
          additionalPrinterColumns: [
            { name: 'Deployment', type: 'string', jsonPath: '.spec.deployment' },
            { name: 'Min', type: 'integer', jsonPath: '.spec.minReplicas' },
            { name: 'Max', type: 'integer', jsonPath: '.spec.maxReplicas' },
            { name: 'Replicas', type: 'integer', jsonPath: '.status.desiredReplicas' },
            { name: 'Ready', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].status' },
            { name: 'Reason', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].reason' },
            { name: 'Healthy', type: 'string', jsonPath: '.status.conditions[?(@.type=="Healthy")].status' },
            {
              name: 'Release',
              type: 'string',
              jsonPath: '.status.conditions[?(@.type=="Released")].reason',
              priority: 1,
            },
            { name: 'Active', type: 'string', jsonPath: '.status.activePod', priority: 1 },
            { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
          ],
          schema: {
            openAPIV3Schema: {
              type: 'object',
              description:
                'Scales a Deployment to its load, replaces unresponsive pods, can keep exactly one pod active, and tries releases in a canary.',
              required: ['spec'],
              properties: { spec: schemaOf(resilientServiceSpec), status: schemaOf(resilientServiceStatus) },
            },
          },
        },
      ],
    },
  };
}

/** Converts a zod schema into a structural schema for Kubernetes. */
function schemaOf(schema: z.ZodType): Json {
  return structural(z.toJSONSchema(schema, { target: 'openapi-3.0', io: 'input' }) as Json);
}

/** Removes the schema keywords that Kubernetes refuses. It prunes unknown fields and bounds integers by itself. */
function structural(node: Json): Json {
  const kept = Object.entries(node).flatMap(([name, value]): [string, Json[string]][] => {
    if (name === '$schema' || name === 'additionalProperties') return [];
    // Kubernetes validates formats itself, so their patterns are dropped.
    if (name === 'pattern' && 'format' in node) return [];
    if ((name === 'maximum' || name === 'minimum') && Math.abs(Number(value)) === Number.MAX_SAFE_INTEGER) return [];
    if (name === 'properties') return [[name, mapValues(value as Record<string, Json>, structural)]];
    return [[name, name === 'items' ? structural(value as Json) : value]];
  });
  return Object.fromEntries(kept);
}

function mapValues(values: Record<string, Json>, change: (value: Json) => Json): Record<string, Json> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, change(value)]));
}
