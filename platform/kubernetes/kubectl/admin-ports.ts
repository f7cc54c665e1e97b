import { kubectlJson, type Cluster } from '../kubectl.ts';
import { openPortForward, type PortForward } from './port-forward.ts';

const PORT = 9090;
/**
 * The label selector for the services' pods. It excludes pods of programs and Jobs, which have the same labels but no admin port.
 */
const PODS = 'app.kubernetes.io/component=service,app.kubernetes.io/part-of=tradewind,!tradewind.dev/program,!job-name';
const AT_A_TIME = 8;

interface PodList {
  items: { metadata: { name: string; deletionTimestamp?: string }; status: { phase: string } }[];
}

/**
 * Runs `work` against the admin port of each service pod, ready or not. The user needs the right to open port-forwards.
 * @param work gets the pod's name and a local origin.
 * @throws Error in one line
 */
export async function mapAdminPorts<Result>(
  cluster: Cluster,
  work: (pod: string, origin: string) => Promise<Result>,
): Promise<Result[]> {
  const { items } = await kubectlJson<PodList>(cluster, ['get', 'pods', '--selector', PODS]);
  const waiting = items
    .filter(({ metadata, status }) => status.phase === 'Running' && metadata.deletionTimestamp === undefined)
    .map(({ metadata }) => metadata.name)
    .entries();
  const results: Result[] = [];
  const worker = async (): Promise<void> => {
    for (const [at, pod] of waiting)
      results[at] = await withPortForward(cluster, pod, ({ origin }) => work(pod, origin));
  };
  await Promise.all(Array.from({ length: AT_A_TIME }, worker));
  return results;
}

async function withPortForward<Result>(
  cluster: Cluster,
  pod: string,
  work: (forward: PortForward) => Promise<Result>,
): Promise<Result> {
  const forward = await openPortForward(cluster, `pod/${pod}`, PORT);
  try {
    return await work(forward);
  } finally {
    await forward.close();
  }
}
