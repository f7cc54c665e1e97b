import type {
  V1Container,
  V1ContainerStatus,
  V1Deployment,
  V1LabelSelector,
  V1Lease,
  V1NetworkPolicy,
  V1ObjectMeta,
  V1OwnerReference,
  V1Pod,
  V1Probe,
  V1Service,
  V2HorizontalPodAutoscaler,
} from '@kubernetes/client-node';

// The client's models also describe objects that are sent, so most fields are optional. The types here make the fields
// required that a stored object always has.

type Always<Model, Field extends keyof Model> = Model & Required<Pick<Model, Field>>;

export type ObjectMeta = Always<V1ObjectMeta, 'name' | 'namespace' | 'uid' | 'resourceVersion' | 'creationTimestamp'>;

export interface KubernetesObject {
  metadata: ObjectMeta;
}

type Stored<Model> = Omit<Model, 'metadata'> & KubernetesObject;

export type Deployment = Stored<Always<V1Deployment, 'spec'>>;
export type HorizontalPodAutoscaler = Stored<Always<V2HorizontalPodAutoscaler, 'spec'>>;
export type Lease = Stored<V1Lease>;
export type NetworkPolicy = Stored<Always<V1NetworkPolicy, 'spec'>>;
export type Pod = Stored<Always<V1Pod, 'spec'>>;
export type Service = Stored<Always<V1Service, 'spec'>>;

export type Container = V1Container;
export type ContainerStatus = V1ContainerStatus;
export type OwnerReference = V1OwnerReference;
export type Probe = V1Probe;
export type Selector = V1LabelSelector;
