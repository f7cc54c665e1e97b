import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { ONE_DATABASE, renderManifests, runHelm, valueArguments } from '../test/helm.ts';
import { findManifest, podOf } from '../test/manifest.ts';

const EVERYTHING = ['values-production.yaml', 'values-traces.yaml', 'values-scaling.yaml'];
const render = (values: Record<string, unknown>, files: string[] = []) =>
  renderManifests(files, ...valueArguments(values));

describeWith('helm', () => {
  test.each([[EVERYTHING], [[ONE_DATABASE]]])('common labels are on each resource and each pod: %s', (files) => {
    const team = { team: 'checkout' };
    const manifests = render({ 'global.commonLabels': team, 'global.monitoring.labels': team }, files);
    const lacking = manifests.filter((each) =>
      [each, podOf(each) ?? each].some(({ metadata }) => metadata.labels?.team !== 'checkout'),
    );
    expect(manifests.length).toBeGreaterThan(10);
    expect(lacking.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).toEqual([]);
  });

  test('a common label may not replace one that selects pods, or one that Prometheus selects by', () => {
    const complaintOf = (values: Record<string, unknown>) =>
      runHelm('template', [], ...valueArguments(values)).complaint;
    expect(complaintOf({ 'global.commonLabels': { 'app.kubernetes.io/name': 'x' } })).toContain(
      'app.kubernetes.io/name',
    );
    expect(complaintOf({ 'global.commonLabels.team': 'a', 'global.monitoring.labels.team': 'b' })).toContain(
      'differ in team',
    );
  });

  test('no pod names a user or a group if the cluster assigns them', () => {
    const pods = render({ 'global.assignedUser': true }, EVERYTHING).flatMap((each) => podOf(each) ?? []);
    expect(JSON.stringify(pods)).not.toMatch(/"(runAsUser|runAsGroup|fsGroup)"/);
    expect(new Set(pods.map(({ spec }) => spec.securityContext?.runAsNonRoot))).toEqual(new Set([true]));
  });

  test('sidecars start before the init containers, in the Jobs too, and are as restricted as the service', () => {
    const own = { name: 'agent', image: 'agent', securityContext: { runAsUser: 7 } };
    const manifests = render({
      'global.sidecars': [{ name: 'proxy', image: 'proxy' }],
      'orders.sidecars': [own],
      'orders.initContainers': [{ name: 'fetch', image: 'fetch' }],
    });
    const specOf = (kind: string, name: string) => podOf(findManifest(manifests, kind, name))!.spec;
    const { securityContext } = specOf('Deployment', 'orders').containers[0]!;
    const proxy = { name: 'proxy', image: 'proxy', restartPolicy: 'Always', securityContext };
    const ofOrders = [proxy, { ...own, restartPolicy: 'Always' }, { name: 'fetch', image: 'fetch', securityContext }];
    expect(specOf('Deployment', 'orders').initContainers).toEqual(ofOrders);
    expect(specOf('Job', 'orders-migration').initContainers).toEqual(ofOrders);
    expect(specOf('CronJob', 'ledger').initContainers).toEqual([proxy]);
  });

  test('helm test asks the services and the ledger, also where the ledger has a schedule', () => {
    const tests = renderManifests([], '--skip-tests=false', '--set=ledger.schedule=@hourly').filter(
      ({ metadata }) => metadata.annotations?.['helm.sh/hook'] === 'test',
    );
    expect(tests.map((each) => podOf(each)!.spec.containers[0]!.args?.slice(1).join(' ')).sort()).toEqual([
      'ledger check --allow-in-flight',
      'status',
    ]);
    expect(JSON.stringify(tests)).not.toContain('TRADEWIND_BREACH_PORT');
  });

  test("the values change a probe's timings, and the disruption budget", () => {
    const manifests = render({
      'orders.probes.startup.failureThreshold': 300,
      'orders.replicas': 4,
      'orders.disruptionBudget.maxUnavailable': '50%',
      'payments.replicas': 2,
      'payments.disruptionBudget.enabled': false,
    });
    expect(podOf(findManifest(manifests, 'Deployment', 'orders'))!.spec.containers[0]!.startupProbe).toEqual({
      httpGet: { path: '/health/live', port: 'admin' },
      periodSeconds: 1,
      timeoutSeconds: 2,
      failureThreshold: 300,
    });
    expect(findManifest(manifests, 'PodDisruptionBudget', 'orders').spec).toMatchObject({ maxUnavailable: '50%' });
    expect(() => findManifest(manifests, 'PodDisruptionBudget', 'payments')).toThrow();
  });
});
