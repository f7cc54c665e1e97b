import { configErrors } from '@tradewind/chassis/config.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { API_GROUP, PLURAL, RESOURCE } from '../resource/resilient-service.ts';
import { ApiServerError } from './api-server-error.ts';
import type { ApiServer } from './api-server.ts';

const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
const MISSING = 404;

/** The rights without which the operator cannot lead or scale. */
const RIGHTS = [
  { group: API_GROUP, resource: PLURAL, verbs: ['list', 'watch'] },
  { group: API_GROUP, resource: PLURAL, subresource: 'status', verbs: ['patch'] },
  { group: 'apps', resource: 'deployments', verbs: ['list', 'watch'] },
  { group: 'apps', resource: 'deployments', subresource: 'scale', verbs: ['patch'] },
  { group: 'autoscaling', resource: 'horizontalpodautoscalers', verbs: ['list', 'watch'] },
  { group: '', resource: 'pods', verbs: ['list', 'watch'] },
  { group: 'coordination.k8s.io', resource: 'leases', verbs: ['get', 'create', 'update'] },
];

/**
 * Checks at startup that the operator has the credentials, rights and CRD that it needs in a namespace.
 * @throws CodedError `config-invalid` for refused credentials, missing rights or a missing CRD
 */
export async function checkAccess(api: ApiServer, namespace: string): Promise<void> {
  const problem = await findProblem(api, namespace).catch((error: unknown) => {
    if (error instanceof ApiServerError && [UNAUTHORIZED, FORBIDDEN].includes(error.status))
      return `the API server refuses the credentials of the kubeconfig: ${error.message}`;
    throw new Error(`the API server ${api.url} cannot be asked: ${errorMessage(error)}`, { cause: error });
  });
  if (problem !== undefined) throw configErrors.error('config-invalid', problem);
}

async function findProblem(api: ApiServer, namespace: string): Promise<string | undefined> {
  const denied = await findDenied(api, namespace);
  if (denied.length > 0)
    return `in the namespace ${namespace}, the user of the kubeconfig may not ${denied.join(', ')}: charts/operator/templates/rights.yaml has the Role`;
  try {
    await api.custom.listNamespacedCustomObject({ ...RESOURCE, namespace, limit: 1 });
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiServerError && error.status === MISSING)) throw error;
    return `the cluster has no CRD ${PLURAL}.${API_GROUP}: run \`kubectl apply --server-side --filename charts/operator/crds\``;
  }
}

async function findDenied(api: ApiServer, namespace: string): Promise<string[]> {
  const reviews = RIGHTS.flatMap(({ verbs, ...right }) =>
    verbs.map(async (verb) => {
      const body = { spec: { resourceAttributes: { ...right, verb, namespace } } };
      const { status } = await api.authorization.createSelfSubjectAccessReview({ body });
      return status?.allowed ? [] : [`${verb} ${[right.resource, right.subresource ?? []].flat().join('/')}`];
    }),
  );
  return (await Promise.all(reviews)).flat();
}
