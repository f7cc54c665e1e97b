/** The facts that decide whether a machine can run a kind cluster. A number is undefined if it could not be read. */
export interface Machine {
  /** Each tool's version: undefined if the tool does not run, and empty if it names none. */
  versions: Record<keyof typeof TOOLS, string | undefined>;
  dockerAnswers: boolean;
  dockerMemoryBytes: number | undefined;
  inotify: Record<keyof typeof INOTIFY, number | undefined>;
}

export interface Finding {
  /** `fatal`: no cluster can be made. `risk`: the cluster is likely to fail later. `note`: it will probably work. */
  weight: 'fatal' | 'risk' | 'note';
  /** One line with the cause and the cure. */
  message: string;
}

const TOOLS = {
  docker: { weight: 'risk', from: 'https://docs.docker.com/get-docker/' },
  kind: { weight: 'fatal', from: 'https://kind.sigs.k8s.io/' },
  kubectl: { weight: 'fatal', from: 'https://kubernetes.io/docs/tasks/tools/' },
  helm: { weight: 'risk', from: 'https://helm.sh/' },
  skaffold: { weight: 'note', from: 'https://skaffold.dev/, if you want `skaffold dev`' },
} as const;

/** The limits that kind's manual recommends. Lower ones are enough for a few nodes on a machine that watches little else. */
const INOTIFY = { max_user_instances: 512, max_user_watches: 524_288 };

const GIB = 2 ** 30;
/** A virtual machine of 8 GB reports somewhat less. */
const MEMORY = { wanted: 7 * GIB, least: 4 * GIB };

/** Lists what is amiss on a machine. */
export function judgeMachine(machine: Machine): Finding[] {
  return [...judgeTools(machine), ...judgeVersions(machine), ...judgeDocker(machine), ...judgeInotify(machine)];
}

function judgeTools({ versions }: Machine): Finding[] {
  return Object.entries(TOOLS)
    .filter(([tool]) => versions[tool as keyof typeof TOOLS] === undefined)
    .map(([tool, { weight, from }]) => ({
      weight,
      message: `${tool} is not on the PATH, or does not run: install it from ${from}`,
    }));
}

function judgeVersions({ versions: { kind, helm, skaffold } }: Machine): Finding[] {
  const faults: [boolean, Finding['weight'], string][] = [
    [
      isWithin(helm, '4.2.1', '4.2.2'),
      'risk',
      `helm ${helm} waits out its whole timeout at each hook: install 4.2.2 or newer`,
    ],
    [
      isWithin(kind, '0', '0.28'),
      'risk',
      `kind ${kind} makes a Kubernetes older than the 1.33 that the addons need: install 0.33 or newer`,
    ],
    [
      isWithin(kind, '0.32', '0.33'),
      'note',
      `kind ${kind} is reported to stall connections under NetworkPolicies: if pods time out, install 0.33 or newer`,
    ],
    [
      isWithin(helm, '4', '5') && isWithin(skaffold, '0', '2.19'),
      'note',
      `skaffold ${skaffold} cannot run Helm 4: install 2.19 or newer`,
    ],
  ];
  return faults.filter(([applies]) => applies).map(([, weight, message]) => ({ weight, message }));
}

function isWithin(version: string | undefined, from: string, below: string): boolean {
  const compareTo = (other: string) => (version ?? '').localeCompare(other, 'en', { numeric: true });
  return compareTo(from) >= 0 && compareTo(below) < 0;
}

function judgeDocker({ versions, dockerAnswers, dockerMemoryBytes: bytes = Infinity }: Machine): Finding[] {
  if (versions.docker !== undefined && !dockerAnswers)
    return [
      {
        weight: 'risk',
        message: "Docker's engine does not answer: start it, and see that `docker info` works without sudo",
      },
    ];
  if (bytes >= MEMORY.wanted) return [];
  const message = `Docker has ${(bytes / GIB).toFixed(1)} GB of memory, and the cluster needs 8: raise it in Docker Desktop under Settings, Resources`;
  return [{ weight: bytes < MEMORY.least ? 'risk' : 'note', message }];
}

function judgeInotify({ inotify }: Machine): Finding[] {
  return Object.entries(INOTIFY).flatMap(([name, wanted]): Finding[] => {
    const limit = inotify[name as keyof typeof INOTIFY] ?? wanted;
    const message = `fs.inotify.${name} is ${limit}, so pods may fail with "too many open files": run \`sudo sysctl fs.inotify.${name}=${wanted}\``;
    return limit < wanted ? [{ weight: 'note', message }] : [];
  });
}
