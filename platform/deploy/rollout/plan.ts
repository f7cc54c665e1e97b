import { imagesOf, type Image, type Workload } from '../workloads.ts';

const SOURCES = 'tradewind.dev/sources';
const BUILD = 'tradewind.dev/build';

/** The values of a release that say which image each workload runs, and from which sources that was built. */
export type Pins = Record<string, { image?: { tag: string }; podAnnotations?: Record<string, string> } | undefined>;

export interface RolloutFacts {
  workloads: Workload[];
  /** Of each workload's sources now. */
  digests: Map<string, string>;
  /** The values of the release that stands, or none. */
  released: Pins;
  /** Where images go. Those of another registry are not there. */
  registry: string;
  /** For the images that are built now. */
  tag: string;
}

export interface RolloutPlan {
  builds: Image[];
  /** The workloads whose pods are replaced for a new image. */
  rolled: string[];
  pins: Pins;
}

/**
 * A workload keeps its image for as long as its own sources are the same. A Job has no pods to replace, so it takes any
 * newer build of its image.
 */
export function planRollout({ workloads, digests, released, registry, tag }: RolloutFacts): RolloutPlan {
  const sourcesOf = ({ name, image }: Workload) => `${registry}${image.repository} ${digests.get(name)}`;
  const notesOf = ({ name }: Workload) => released[name]?.podAnnotations ?? {};
  const changed = workloads.filter((each) => notesOf(each)[SOURCES] !== sourcesOf(each));
  const builds = imagesOf(changed);
  const isRenewed = (each: Workload) =>
    changed.includes(each) ||
    (each.kind === 'job' && builds.some(({ repository }) => repository === each.image.repository));
  const pinOf = (each: Workload) => {
    const build = isRenewed(each) ? tag : (notesOf(each)[BUILD] ?? tag);
    return { image: { tag: build }, podAnnotations: { [SOURCES]: sourcesOf(each), [BUILD]: build } };
  };
  return {
    builds,
    rolled: changed.filter(({ kind }) => kind !== 'job').map(({ name }) => name),
    pins: Object.fromEntries(workloads.map((each) => [each.name, pinOf(each)])),
  };
}
