import type { dashboards } from '../../charts/test/dashboard.ts';
import type { ObservedPlatform } from '../../charts/test/observed-platform.ts';
import type { Incident } from './panels-picture.ts';

export interface Figure {
  dashboard: (typeof dashboards)[number];
  alt: string;
  panels: string[];
}

/** A minute of failures, and the panels that show them. */
export interface Scene {
  incidents: (Incident & { action: 'hang' | 'kill'; process: string })[];
  figures: Figure[];
}

export async function planScenes({ query }: ObservedPlatform): Promise<Scene[]> {
  // The fault hits the replica that leads the outbox relay, so that another replica takes over.
  const [leader] = await query('outbox_leader{service="orders", lane="log"} == 1');
  // Either gateway may win the election, and only the death of the active one shows a takeover.
  const [active] = await query('service_active{service="gateway"} == 1');
  return [
    {
      incidents: [
        { label: 'replica hangs', from: 15, to: 30, action: 'hang', process: leader?.labels['instance'] ?? 'orders-2' },
        { label: 'gateway killed', from: 45, to: 46, action: 'kill', process: active?.labels['instance'] ?? 'gateway' },
      ],
      figures: TAKEOVERS,
    },
    {
      incidents: [
        { label: 'payments hangs', from: 5, to: 20, action: 'hang', process: 'payments' },
        { label: 'a reader hangs', from: 38, to: 50, action: 'hang', process: 'order-history-2' },
      ],
      figures: BACKLOGS,
    },
  ];
}

const TAKEOVERS: Figure[] = [
  {
    dashboard: 'orders',
    alt: 'Six panels of the dashboard Orders',
    panels: [
      'Placed and settled',
      'From placed to settled',
      'Duration',
      'In progress',
      'Oldest in the outbox',
      'Read model behind the log',
    ],
  },
  {
    dashboard: 'load-balancing',
    alt: 'Six panels of the dashboard Load balancing: the replica that hangs is ejected, the second gateway takes over',
    panels: ['Share of the traffic', 'Active', 'In flight', 'Repeated', 'Gateways', 'Processes that take requests'],
  },
  {
    dashboard: 'failover',
    alt: 'Six panels of the dashboard Failover: what the hung replica and the killed gateway did, others take over',
    panels: ['Gateways', 'Leaders', 'Takeovers', 'Readers of the log', 'Ejections', 'Oldest work'],
  },
];

const BACKLOGS: Figure[] = [
  {
    dashboard: 'brokers',
    alt: 'Four panels of the dashboard Brokers',
    panels: ['Consumer lag', 'Published', 'Ready', 'Unacknowledged'],
  },
  {
    dashboard: 'read-models',
    alt: 'Four panels of the dashboard Read models',
    panels: ['Staleness', 'Delay', 'Behind the log', 'Events'],
  },
  {
    dashboard: 'service-levels',
    alt: 'Two panels of the dashboard Service levels',
    panels: ['Availability', 'Settlement'],
  },
];
