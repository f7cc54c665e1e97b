import type { KubernetesListObject, KubernetesObject } from '@kubernetes/client-node';
import { ObjectSerializer } from '@kubernetes/client-node/dist/serializer.js';
import { API_GROUP, API_VERSION, KIND, PLURAL, RESOURCE } from '../resource/resilient-service.ts';
import type { ApiServer } from './api-server.ts';

/** A kind of object that the operator watches. */
export interface Kind {
  /** Name of the kind's model class in `@kubernetes/client-node`. */
  model: string;
  path(namespace: string): string;
  list(
    api: ApiServer,
    page: { namespace: string; limit: number; _continue?: string },
  ): Promise<KubernetesListObject<KubernetesObject>>;
}

export const PODS: Kind = {
  model: 'V1Pod',
  path: (namespace) => `/api/v1/namespaces/${namespace}/pods`,
  list: (api, page) => api.core.listNamespacedPod(page),
};

export const DEPLOYMENTS: Kind = {
  model: 'V1Deployment',
  path: (namespace) => `/apis/apps/v1/namespaces/${namespace}/deployments`,
  list: (api, page) => api.apps.listNamespacedDeployment(page),
};

export const AUTOSCALERS: Kind = {
  model: 'V2HorizontalPodAutoscaler',
  path: (namespace) => `/apis/autoscaling/v2/namespaces/${namespace}/horizontalpodautoscalers`,
  list: (api, page) => api.autoscaling.listNamespacedHorizontalPodAutoscaler(page),
};

/** The client has no model of a custom resource: it converts the metadata and leaves the rest as it is. */
export const RESILIENT_SERVICES: Kind = {
  model: KIND,
  path: (namespace) => `/apis/${API_GROUP}/${API_VERSION}/namespaces/${namespace}/${PLURAL}`,
  async list(api, page) {
    const list = (await api.custom.listNamespacedCustomObject({ ...RESOURCE, ...page })) as {
      metadata: object;
      items: object[];
    };
    return {
      metadata: ObjectSerializer.deserialize(list.metadata, 'V1ListMeta') as object,
      items: list.items.map((each) => ObjectSerializer.deserialize(each, KIND) as KubernetesObject),
    };
  },
};
