import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { parseManifests, renderChart, renderManifests, runHelm, valueArguments } from '../test/helm.ts';
import { podOf, type Manifest } from '../test/manifest.ts';

interface Volume {
  name?: string;
  projected?: { sources: { secret: { name: string; items: { key: string; path: string }[] } }[] };
}

/** Returns how a pod logs in to Kafka. A password or a file is shown as the Secret and key that it comes from. */
function loginOf(manifest: Manifest): Record<string, string | undefined> | undefined {
  const { containers: [container] = [], volumes = [] } = podOf(manifest)?.spec ?? {};
  if (!container?.env?.some(({ name }) => name === 'KAFKA_BROKERS')) return undefined;
  const { volumeMounts = [] } = container as { volumeMounts?: { name: string; mountPath: string }[] };
  const files = new Map<string, string>(
    volumeMounts.flatMap(({ name, mountPath }) =>
      ((volumes as Volume[]).find((each) => each.name === name)?.projected?.sources ?? []).flatMap(({ secret }) =>
        secret.items.map(({ key, path }) => [`${mountPath}/${path}`, `${secret.name}/${key}`] as const),
      ),
    ),
  );
  return Object.fromEntries(
    container.env
      .filter(({ name }) => /^KAFKA_(MECHANISM|USERNAME|PASSWORD|CERT_FILE|KEY_FILE|OAUTH_\w+)$/.test(name))
      .map(({ name, value = '', valueFrom: { secretKeyRef: from } = {} }) => [
        name,
        from ? `${from.name}/${from.key}` : (files.get(value) ?? value),
      ]),
  );
}

function loginsOf(manifests: Manifest[]) {
  const logins = manifests.map((each) => [each.metadata.name, loginOf(each)] as const);
  return Object.fromEntries(logins.filter(([, login]) => login));
}

describeWith('helm', () => {
  const external = {
    'kafka.enabled': false,
    'global.kafka.brokers': 'kafka.example.org:9096',
    'resilience.enabled': true,
  };
  const platform = (values: object) => loginsOf(renderManifests([], ...valueArguments({ ...external, ...values })));
  const operator = (kafka: object) => loginsOf(parseManifests(renderChart('operator', ...valueArguments({ kafka }))));

  test('one value changes the mechanism of every pod that reaches Kafka', () => {
    const logins = platform({ 'global.kafka.authentication': 'scram-sha-256' });
    expect(Object.keys(logins)).toEqual(expect.arrayContaining(['orders', 'console', 'ledger', 'tradewind-operator']));
    for (const login of Object.values(logins)) expect(login).toMatchObject({ KAFKA_MECHANISM: 'scram-sha-256' });
  });

  test('one value sets the session of the consumers, which otherwise keep their default', () => {
    const sessionOf = (values: Record<string, unknown>) =>
      renderManifests([], ...valueArguments(values))
        .filter(({ metadata }) => metadata.name === 'orders')
        .flatMap((each) => podOf(each)?.spec.containers[0]?.env ?? [])
        .find(({ name }) => name === 'KAFKA_SESSION_MS')?.value;
    expect(sessionOf({ 'global.kafka.sessionMs': 1_200_000 })).toBe('1200000');
    expect(sessionOf({})).toBeUndefined();
  });

  test('with client credentials, each pod has the token endpoint and its secret, and may reach that port', () => {
    const tokenUrl = 'https://login.example.org:8543/token';
    const values = { ...external, 'global.kafka.authentication': 'oauthbearer', 'global.kafka.oauth': { tokenUrl } };
    const manifests = renderManifests([], ...valueArguments(values));
    for (const [name, login] of Object.entries(loginsOf(manifests))) {
      expect(login).toMatchObject({ KAFKA_OAUTH_TOKEN_URL: tokenUrl, KAFKA_PASSWORD: expect.any(String) });
      const policy = manifests.find(({ kind, metadata }) => kind === 'NetworkPolicy' && metadata.name === name);
      expect(`${name} ${JSON.stringify(policy)}`).toContain('"port":8543');
    }
  });

  test('with a module for tokens, no pod needs a password', () => {
    const logins = platform({ 'global.kafka.authentication': 'oauthbearer', 'global.kafka.oauth.module': '/t.mjs' });
    for (const login of Object.values(logins)) {
      expect(login).toMatchObject({ KAFKA_MECHANISM: 'oauthbearer', KAFKA_OAUTH_MODULE: '/t.mjs' });
      expect(login).not.toHaveProperty('KAFKA_PASSWORD');
    }
  });

  test.each(['tls', 'user'])(
    'with certificates, each pod has %s.crt and its key from its Secret, and no password',
    (name) => {
      const logins = platform({
        'global.kafka.authentication': 'tls',
        'global.kafka.certificateName': name,
        'orders.credentials.kafka': 'orders-certificate',
      });
      const from = (secret: string) => ({
        KAFKA_CERT_FILE: `${secret}/${name}.crt`,
        KAFKA_KEY_FILE: `${secret}/${name}.key`,
      });
      expect(logins).toEqual({
        ...Object.fromEntries(
          ['customers', 'inventory', 'payments', 'notifications', 'order-history', 'ledger', 'operator', 'recover'].map(
            (each) => [each, from(each)],
          ),
        ),
        orders: from('orders-certificate'),
        console: from('ledger'),
        'tradewind-operator': from('ledger'),
      });
    },
  );

  test("the chart's own Kafka refuses a login that it does not offer", () => {
    expect(runHelm('template', [], '--set', 'global.kafka.authentication=tls').complaint).toContain(
      "the chart's own Kafka takes only scram-sha-512",
    );
  });

  test('the operator alone logs in with a certificate, a password, or both', () => {
    const certificate = { KAFKA_CERT_FILE: 'mine/tls.crt', KAFKA_KEY_FILE: 'mine/tls.key' };
    const brokers = 'kafka.example.org:9096';
    expect(operator({ brokers, certificateSecret: 'mine' })).toEqual({ 'tradewind-operator': certificate });
    expect(operator({ brokers, certificateSecret: 'mine', username: 'me', mechanism: 'scram-sha-256' })).toEqual({
      'tradewind-operator': {
        ...certificate,
        KAFKA_MECHANISM: 'scram-sha-256',
        KAFKA_USERNAME: 'me',
        KAFKA_PASSWORD: 'me/password',
      },
    });
  });
});
