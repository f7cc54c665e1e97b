import { expect, test } from '@jest/globals';
import { dashboards } from '../../scripts/docs-generator/dashboards.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import type { DashboardModel } from '../test/grafana.ts';
import { renderManifests } from '../test/helm.ts';

const render = (...set: string[]) =>
  renderManifests([], ...set).filter(
    ({ kind, metadata }) => kind === 'ConfigMap' && metadata.name.startsWith('dashboard-'),
  );

describeWith('helm', () => {
  test("Grafana's sidecar finds each dashboard by its label, with the legends untouched", () => {
    const found = render('--namespace', 'other', '--set', 'dashboards.perNamespace=false');
    expect(found.map(({ metadata }) => metadata.name)).toEqual([
      'dashboard-brokers',
      'dashboard-failover',
      'dashboard-load-balancing',
      'dashboard-orders',
      'dashboard-read-models',
      'dashboard-requests',
      'dashboard-sagas',
      'dashboard-scaling',
      'dashboard-service-levels',
      'dashboard-views',
    ]);
    for (const { metadata, data = {} } of found) {
      expect(metadata.labels).toMatchObject({ grafana_dashboard: '1' });
      const name = metadata.name.replace('dashboard-', '');
      expect(JSON.parse(data[`tradewind-${name}.json`] ?? '')).toEqual(
        JSON.parse(JSON.stringify(dashboards[name as keyof typeof dashboards])),
      );
    }
  });

  test('two releases share no file, id or title, and each opens with its own namespace', () => {
    const long = 'n'.repeat(63);
    const files = [...render(), ...render('--namespace', long)].flatMap(({ data = {} }) => Object.entries(data));
    const boards = files.map(([file, text]) => ({ file, ...(JSON.parse(text) as DashboardModel & { uid: string }) }));
    const names = boards.flatMap(({ file, uid, title }) => [file, uid, title]);
    expect([...new Set(names)]).toEqual(names);
    expect(names).toEqual(expect.arrayContaining(['tradewind-orders', 'tradewind-orders.json']));
    expect(boards.filter(({ uid }) => uid.length > 40)).toEqual([]);
    expect(boards.at(-1)?.templating.list.find(({ name }) => name === 'namespace')?.current?.value).toBe(long);
  });

  test.each([
    ['orders.monitor.interval=2m,gateway.monitor.interval=90s,payments.monitor.interval=500ms', '2m'],
    ['orders.monitor.interval=2m,orders.monitor.enabled=false', '15s'],
  ])('with %s, the dashboards assume a scrape every %s', (values, interval) => {
    const [first] = render('--set', values);
    const { templating } = JSON.parse(Object.values(first?.data ?? {}).join('')) as DashboardModel;
    expect(templating.list).toContainEqual(expect.objectContaining({ name: 'scrape_interval', query: interval }));
  });

  test('label and folder are those that a Grafana of yours looks for', () => {
    const [first] = render(
      '--set',
      'dashboards.labels.grafana_dashboard=null',
      '--set-string',
      'dashboards.labels.board=yes,dashboards.annotations.grafana_folder=Shop',
    );
    expect(first?.metadata.labels).toMatchObject({ board: 'yes' });
    expect(first?.metadata.labels).not.toHaveProperty('grafana_dashboard');
    expect(first?.metadata.annotations).toEqual({ grafana_folder: 'Shop' });
  });

  test.each(['dashboards.enabled=false', 'global.monitoring.enabled=false'])('there are none with %s', (value) => {
    expect(render('--set', value)).toEqual([]);
  });
});
