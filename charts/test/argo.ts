import type { Manifest } from './manifest.ts';

export const PHASES = ['PreSync', 'Sync', 'PostSync'];
const OF_HELM: Record<string, string> = {
  'pre-install': 'PreSync',
  'pre-upgrade': 'PreSync',
  'post-install': 'PostSync',
  'post-upgrade': 'PostSync',
};

/** Returns the phases in which Argo CD runs a resource as a hook. Its own annotation overrides Helm's. */
export function hookPhasesOf({ metadata: { annotations = {} } }: Manifest): string[] {
  const ofHelm = (annotations['helm.sh/hook'] ?? '').split(',').flatMap((hook) => OF_HELM[hook] ?? []);
  return annotations['argocd.argoproj.io/hook']?.split(',') ?? ofHelm;
}

/** Returns the resources that Argo CD applies in a phase. */
export function inPhase(manifests: Manifest[], phase: string): Manifest[] {
  return manifests.filter((each) => {
    const phases = hookPhasesOf(each);
    return phases.length === 0 ? phase === 'Sync' : phases.includes(phase);
  });
}
