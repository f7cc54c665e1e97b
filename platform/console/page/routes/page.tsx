import type { OpenApiDocument } from '@tradewind/chassis/http/openapi/document.ts';
import { useEffect, useRef } from 'preact/hooks';
import type { PageProps } from '../extension.d.ts';
import { href } from '../address.ts';
import { call, urlOf } from '../api.ts';
import { Empty, Failure, Panel, ServiceLink, Tabs } from '../parts/layout.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { RouteForm } from './form.tsx';
import { isForOperators, operationsOf } from './operations.ts';

/** The page that lists the public routes, with the administration routes apart, and shows the chosen route's form. */
export function RoutesPage({ query }: PageProps) {
  const { routes } = usePlatform().system;
  const { value: operations, error } = usePolled(
    () => call<OpenApiDocument>('GET', '/openapi.json').then(operationsOf),
    10_000,
  );
  const all = routes.map((route) => ({ ...route, id: `${route.method} ${route.path}` }));
  const asked = query.get('route');
  const named = all.find(({ id }) => id === asked);
  const forOperators = named ? isForOperators(named.path) : query.get('for') === 'operators';
  const listed = all.filter(({ path }) => isForOperators(path) === forOperators);
  const chosen = asked ?? listed[0]?.id;
  const operation = operations?.find(({ id }) => id === chosen);
  const form = useRef<HTMLDivElement>(null);
  useEffect(() => void (asked && form.current?.focus()), [asked]);
  const tabs = [
    { title: 'Your routes', href: href(['routes']), current: !forOperators },
    { title: 'For operators', href: href(['routes'], { for: 'operators' }), current: forOperators },
  ];
  return (
    <>
      <Tabs label="Kinds of routes" tabs={tabs} />
      <Failure error={error} />
      <div class="columns wider-right">
        <Panel title="By service" aside={<a href={urlOf('/docs')}>API document</a>}>
          <RouteList routes={listed} chosen={chosen} />
        </Panel>
        <div ref={form} tabIndex={-1}>
          {operation && <RouteForm key={JSON.stringify(operation)} operation={operation} />}
          {operations && chosen && !operation && <Empty>No service that answers has the route {chosen}.</Empty>}
        </div>
      </div>
    </>
  );
}

interface ListProps {
  routes: { id: string; method: string; path: string; service: string }[];
  chosen: string | undefined;
}

function RouteList({ routes, chosen }: ListProps) {
  if (routes.length === 0) return <Empty>There is no such route.</Empty>;
  return (
    <nav class="routes" aria-label="Routes">
      {[...Map.groupBy(routes, ({ service }) => service)].map(([service, own]) => (
        <div key={service}>
          <h3>
            <ServiceLink name={service} />
          </h3>
          {own.map(({ id, method, path }) => (
            <a
              key={id}
              class="route"
              href={href(['routes'], { route: id })}
              aria-current={id === chosen ? 'true' : undefined}
            >
              <small>{method}</small> <span>{path}</span>
            </a>
          ))}
        </div>
      ))}
    </nav>
  );
}
