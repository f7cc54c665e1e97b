import { useEffect, useRef, useState } from 'preact/hooks';
import type {
  CalledService,
  GatewayStatus,
  ReplicaAction,
  ReplicaCondition,
  ReplicaStatus,
  ReplicaView,
} from '../status.ts';
import { ask } from './api.ts';
import { formatCount } from './format.ts';
import { Action } from './parts/action.tsx';
import { Empty, Failure, Panel } from './parts/layout.tsx';
import { usePlatform } from './platform.ts';
import { usePolled } from './poll.ts';

const ACTIONS: [ReplicaAction, string][] = [
  ['kill', 'Kill'],
  ['hang', 'Hang'],
  ['slow', 'Slow down'],
  ['fail', 'Answer 500'],
  ['revive', 'Revive'],
];
/**
 * The polling interval while there are replicas, short so that a fault shows at once. Polling goes on without any,
 * since a restart may bring some.
 */
const EVERY_MS = 300;
const SELDOM_MS = 5_000;

/** The page of replicas: each one's share of the requests, why callers avoid it, and buttons to make it fail. */
export function ReplicasPage() {
  const outages = usePlatform().incidents?.filter(({ cure }) => cure.page.path[0] === 'replicas') ?? [];
  return (
    <>
      {outages.map(({ kind, cause, error }) => (
        <Failure key={kind} error={error ? `${cause} (${error}).` : `${cause}.`} />
      ))}
      <Replicas />
    </>
  );
}

function Replicas() {
  const { value: view, error } = usePolled(
    () => ask<ReplicaView>('replicas'),
    (last) => (isEmpty(last) ? SELDOM_MS : EVERY_MS),
  );
  const rates = useRates(view);
  if (!view) return <Failure error={error} />;
  if (isEmpty(view))
    return (
      <>
        <Failure error={error} />
        <Empty>
          The gateway knows of no replicas. On one machine, start with <code>REPLICAS=3</code> to run several of each
          service, and to make one hang or die from here.
        </Empty>
      </>
    );
  return (
    <Panel title="Requests by replica">
      <Failure error={error} />
      {!view.controllable && <p class="quiet">The console may not stop pods here. kubectl can.</p>}
      <div class="services">
        {view.gateways.length > 0 && <Gateways gateways={view.gateways} controllable={view.controllable} />}
        {[...view.services]
          .sort((one, other) => other.replicas.length - one.replicas.length || one.service.localeCompare(other.service))
          .map((each) => (
            <Service key={each.service} called={each} rates={rates} controllable={view.controllable} />
          ))}
      </div>
    </Panel>
  );
}

function isEmpty({ services, gateways }: ReplicaView): boolean {
  return services.length + gateways.length === 0;
}

function Gateways({ gateways, controllable }: { gateways: GatewayStatus[]; controllable: boolean }) {
  return (
    <div class="called several">
      <h3>gateway</h3>
      <ul aria-label="gateway">
        {gateways.map(({ name, condition, restarts, serves }) => (
          <li key={name}>
            <p>
              <strong>{name}</strong>
              <Condition condition={condition} />
              <span class={`badge ${serves ? 'good' : 'quiet'}`}>{serves ? 'active' : 'passive'}</span>
            </p>
            <p class="quiet">restarted {formatCount(restarts)}×</p>
            {controllable && <Actions name={name} without="fail" />}
          </li>
        ))}
      </ul>
    </div>
  );
}

interface ServiceProps {
  called: CalledService;
  rates: Map<string, number>;
  controllable: boolean;
}

function Service({ called: { service, replicas, breakers, refused }, rates, controllable }: ServiceProps) {
  const total = replicas.reduce((sum, { name }) => sum + (rates.get(name) ?? 0), 0);
  const open = breakers.filter(({ state }) => state !== 'closed');
  return (
    <div class={`called ${replicas.length > 1 ? 'several' : ''}`}>
      <h3>
        {service}
        {breakers.length > 0 && open.length === 0 && <span class="badge quiet">breaker closed</span>}
        {open.map(({ caller, state }) => (
          <span key={caller} class={`badge ${state === 'open' ? 'bad' : 'busy'}`}>
            breaker of {caller} {state}
          </span>
        ))}
        {refused > 0 && <span class="quiet">{formatCount(refused)} refused</span>}
      </h3>
      <ul aria-label={service}>
        {replicas.map((each) => (
          <Replica
            key={each.name}
            replica={each}
            rate={rates.get(each.name) ?? 0}
            share={replicas.length > 1 ? Math.round((100 * (rates.get(each.name) ?? 0)) / (total || 1)) : undefined}
            controllable={controllable}
          />
        ))}
      </ul>
    </div>
  );
}

interface ReplicaProps {
  replica: ReplicaStatus;
  rate: number;
  /** The replica's percentage of the service's requests; undefined if it is the only replica. */
  share: number | undefined;
  controllable: boolean;
}

function Replica({ replica, rate, share, controllable }: ReplicaProps) {
  const { name, condition, restarts, active, inFlight } = replica;
  return (
    <li>
      <p>
        <strong>{name.replace('http://', '')}</strong>
        {condition && <Condition condition={condition} />}
        {!active && <span class="badge busy">ejected</span>}
      </p>
      {share !== undefined && (
        <div class="share" role="img" aria-label={`${share} % of the requests`}>
          <span style={{ width: `${share}%` }} />
        </div>
      )}
      <p class="quiet">
        {share !== undefined && `${share} % · `}
        {formatCount(Math.round(rate))}/s · {formatCount(inFlight)} in flight
        {restarts !== undefined && restarts > 0 && ` · restarted ${formatCount(restarts)}×`}
      </p>
      {controllable && <Actions name={name} />}
    </li>
  );
}

function Condition({ condition }: { condition: ReplicaCondition }) {
  return <span class={`badge ${condition === 'running' ? 'good' : 'bad'}`}>{condition}</span>;
}

function Actions({ name, without }: { name: string; without?: ReplicaAction }) {
  return (
    <div class="actions">
      {ACTIONS.filter(([action]) => action !== without).map(([action, title]) => (
        <Action key={action} label={`${title} ${name}`} run={() => ask(`replicas/${name}/${action}`, 'POST')}>
          {title}
        </Action>
      ))}
    </div>
  );
}

const RATE_OVER_MS = 1_000;
/**
 * How long earlier request counts are kept for computing rates. Several gateways may answer the polls in turn, and a
 * count can be compared only with an earlier one of the same gateway.
 */
const KEPT_MS = 10_000;

/** Computes each replica's requests per second, over the last second. */
function useRates(view: ReplicaView | undefined): Map<string, number> {
  const seen = useRef<{ at: number; countedBy: string | undefined; requests: Map<string, number> }[]>([]);
  const [rates, setRates] = useState(new Map<string, number>());
  useEffect(() => {
    if (!view) return;
    const requests = new Map(
      view.services.flatMap(({ replicas }) => replicas.map((each) => [each.name, each.requests])),
    );
    const { at: now, countedBy } = view;
    const comparable = seen.current.filter((each) => each.countedBy === countedBy);
    const last = comparable.findLast(({ at }) => now - at >= RATE_OVER_MS) ?? comparable[0];
    seen.current = [...seen.current.filter(({ at }) => now - at < KEPT_MS), { at: now, countedBy, requests }];
    if (!last || now <= last.at) return;
    const seconds = (now - last.at) / 1_000;
    const rate = (name: string, count: number) => {
      const before = last.requests.get(name) ?? count;
      return (count < before ? count : count - before) / seconds; // A gateway that has restarted counts from 0 again.
    };
    setRates(new Map([...requests].map(([name, count]) => [name, rate(name, count)])));
  }, [view]);
  return rates;
}
