import { kubectl, kubectlJson, type Cluster } from '../kubectl.ts';

const MANAGER = 'kubectl-patch';
const ATTEMPTS = 5;

/**
 * Leaves the fields that `kubectl patch` has set in a resource without an owner. Helm 4 applies on the server, which
 * refuses to change a field that another manager owns.
 * @throws Error in one line
 */
export async function disownPatchedFields(cluster: Cluster, kind: string, name: string): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const read = ['get', kind, name, '--show-managed-fields'];
    const { metadata } = await kubectlJson<{ metadata: { managedFields?: { manager: string }[] } }>(cluster, read);
    const at = metadata.managedFields?.findIndex(({ manager }) => manager === MANAGER) ?? -1;
    if (at === -1) return;
    const path = `/metadata/managedFields/${at}`;
    // The test fails if a controller's write has reordered the managers meanwhile.
    const patch = [
      { op: 'test', path: `${path}/manager`, value: MANAGER },
      { op: 'remove', path },
    ];
    try {
      await kubectl(cluster, ['patch', kind, name, '--type', 'json', '--patch', JSON.stringify(patch)]);
      return;
    } catch (error) {
      if (attempt === ATTEMPTS) throw error;
    }
  }
}
