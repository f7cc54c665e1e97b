/** A pod that is ready, with its node. */
export interface PlacedPod {
  node: string;
  labels: Record<string, string>;
}

/** Where the parts of an installation run. */
export interface Placement {
  /** The pods of the installation's namespace. */
  pods: PlacedPod[];
  /** The clusters of CloudNativePG. */
  postgres: { name: string; instances: number; hasBucket: boolean }[];
  /** These two are empty for a user who may not list the pods of other namespaces. */
  operators: PlacedPod[];
  plugins: PlacedPod[];
}

/** A node whose loss would stop writes or sagas. */
export interface SingleNode {
  node: string;
  /** What the node has, and the cure. */
  has: string;
  cure: string;
}

const NAME = 'app.kubernetes.io/name';
const COMPONENT = 'app.kubernetes.io/component';
const MANUAL = 'docs/operate/nodes.md';

/** Names the nodes that an installation cannot lose. One with no replicated server is not meant to lose any, and gets no finding. */
export function findSingleNodes(placement: Placement): SingleNode[] {
  const { pods, postgres } = placement;
  const server = (name: string) => pods.filter(({ labels }) => labels[NAME] === name && labels[COMPONENT] === 'server');
  const kafka = pods.filter(({ labels }) => labels['strimzi.io/pool-name'] !== undefined);
  const rabbitmq = server('rabbitmq');
  if (kafka.length <= 1 && rabbitmq.length <= 1 && postgres.every(({ instances }) => instances === 1)) return [];
  const moveToCloudNativePG = 'move to CloudNativePG (docs/operate/postgresql.md)';
  return [
    ...findServices(pods),
    ...nodesOf(server('postgres')).map((node) => ({ node, has: "PostgreSQL's only pod", cure: moveToCloudNativePG })),
    ...postgres.flatMap((each) => findInstances(each, pods)),
    ...findFailoverNeeds(placement),
    ...findMajority(kafka, 'Kafka'),
    ...findMajority(rabbitmq, 'RabbitMQ'),
  ].sort((one, other) => one.node.localeCompare(other.node));
}

export function describeSingleNode({ node, has, cure }: SingleNode): string {
  return `Work would stop without the node ${node}. It has ${has}: ${cure}.`;
}

function findServices(pods: PlacedPod[]): SingleNode[] {
  const serving = pods.filter(({ labels }) => labels[COMPONENT] === 'service' && labels[NAME] !== 'console');
  const alone = [...Map.groupBy(serving, ({ labels }) => labels[NAME])].flatMap(([name, own]) =>
    onlyNodeOf(own).map((node) => ({ node, name })),
  );
  return [...Map.groupBy(alone, ({ node }) => node)].map(([node, services]) => ({
    node,
    has: `every ready pod of ${services.map(({ name }) => name).join(', ')}`,
    cure: 'give each at least two replicas, and `kubectl rollout restart` spreads them',
  }));
}

/** A commit needs a standby, and a failover needs every standby, since only one is sure to have the last commit. */
function findInstances({ name, instances }: Placement['postgres'][number], pods: PlacedPod[]): SingleNode[] {
  const own = instancesIn(pods).filter(({ labels }) => labels['cnpg.io/cluster'] === name);
  // A cluster that lacks an instance is being made or mended, and its status says so.
  if (own.length < instances) return [];
  return [...Map.groupBy(own, ({ node }) => node)]
    .filter(([, here]) => instances < 3 || here.length > 1)
    .map(([node, here]) => ({
      node,
      has: `${here.length} of the ${instances} instances of the PostgreSQL cluster ${name}`,
      cure: 'run three or more, each on a node of its own',
    }));
}

/** Any instance may be the primary when its node is lost. */
function findFailoverNeeds({ pods, postgres, operators, plugins }: Placement): SingleNode[] {
  if (postgres.length === 0) return [];
  const withInstance = nodesOf(instancesIn(pods));
  const needs = [
    { own: operators, has: "CloudNativePG's only operator", cure: `run two (${MANUAL})` },
    {
      own: postgres.some(({ hasBucket }) => hasBucket) ? plugins : [],
      has: 'the Barman Cloud plugin',
      cure: `keep that off the nodes of the databases (${MANUAL})`,
    },
  ];
  return needs.flatMap(({ own, has, cure }) =>
    onlyNodeOf(own)
      .filter((node) => withInstance.includes(node))
      .map((node) => ({ node, has: `${has}, which a failover of its instance needs`, cure })),
  );
}

function findMajority(pods: PlacedPod[], server: string): SingleNode[] {
  return [...Map.groupBy(pods, ({ node }) => node)]
    .filter(([, here]) => 2 * here.length >= pods.length)
    .map(([node, here]) => ({
      node,
      has:
        pods.length === 1
          ? `the only ready pod of ${server}`
          : `${here.length} of the ${pods.length} ready pods of ${server}`,
      cure: 'run three, each on a node of its own',
    }));
}

function instancesIn(pods: PlacedPod[]): PlacedPod[] {
  return pods.filter(({ labels }) => labels['cnpg.io/podRole'] === 'instance');
}

function nodesOf(pods: PlacedPod[]): string[] {
  return [...new Set(pods.map(({ node }) => node))];
}

/** Returns the node that has all of these pods, if there is one. */
function onlyNodeOf(pods: PlacedPod[]): string[] {
  const nodes = nodesOf(pods);
  return nodes.length === 1 ? nodes : [];
}
