import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { describeWith, describeWithImage } from '../../test/harness/describe-with.ts';
import { NODE_IMAGE, runNodeInContainer } from '../../test/harness/node-container.ts';
import { renderManifests } from '../test/helm.ts';
import { findManifest, podOf } from '../test/manifest.ts';

/**
 * A seccomp profile that imitates a kernel booted with `ipv6.disable=1`: it refuses sockets of AF_INET6 (10) with
 * EAFNOSUPPORT (97).
 */
const WITHOUT_IPV6 = {
  defaultAction: 'SCMP_ACT_ALLOW',
  syscalls: [
    { names: ['socket'], action: 'SCMP_ACT_ERRNO', errnoRet: 97, args: [{ index: 0, value: 10, op: 'SCMP_CMP_EQ' }] },
  ],
};

/** Starts a program, waits until each port answers on IPv4, and prints which of the two loopbacks reach them all. */
const WATCH = `
  const [program, ...ports] = process.argv.slice(1);
  const child = require('node:child_process').spawn('node', [program], { stdio: ['ignore', 'ignore', 'inherit'] });
  child.on('exit', () => process.exit(1));
  const answers = (host) =>
    Promise.all(ports.map((port) => fetch('http://' + host + ':' + port + '/health/live'))).then(() => true, () => false);
  (async () => {
    while (!(await answers('127.0.0.1'))) await require('node:timers/promises').setTimeout(100);
    console.log((await answers('[::1]')) ? 'both' : 'IPv4');
    process.exit(0);
  })();
`;

/** An address at which nothing listens. Both programs start without the servers that they call. */
const ABSENT = 'http://127.0.0.1:1';
const GATEWAY_ASKS = ['TOKENS_JWKS', 'ORDERS', 'CUSTOMERS', 'INVENTORY', 'PAYMENTS', 'NOTIFICATIONS', 'ORDER_HISTORY'];
const programs = {
  gateway: {
    command: ['services/gateway/main.ts', '8080', '9090'],
    env: {
      CALLERS_SECRET: 'test'.repeat(8),
      TOKENS_ISSUER: 'test',
      TOKENS_AUDIENCE: 'test',
      ...Object.fromEntries(GATEWAY_ASKS.map((name) => [`${name}_URL`, ABSENT])),
    },
  },
  'tradewind-operator': {
    command: ['operator/main.ts', '9090'],
    env: { NAMESPACE: 'shop', POD_NAME: 'one', KUBERNETES_URL: ABSENT, KUBERNETES_ACCOUNT: 'none' },
  },
};

describeWith('helm', () =>
  describeWithImage(NODE_IMAGE, () => {
    const folder = mkdtempSync('/var/tmp/tradewind-listening-');
    const profile = path.join(folder, 'seccomp.json');
    writeFileSync(profile, JSON.stringify(WITHOUT_IPV6));
    afterAll(() => rmSync(folder, { recursive: true }));
    const kernels = {
      'with IPv6': ['--sysctl', 'net.ipv6.conf.all.disable_ipv6=0'],
      'with IPv6 switched off': ['--sysctl', 'net.ipv6.conf.all.disable_ipv6=1'],
      'without IPv6': ['--security-opt', `seccomp=${profile}`],
    };

    test.each([
      ['gateway', 'with IPv6', 'both'],
      ['gateway', 'with IPv6 switched off', 'IPv4'],
      ['gateway', 'without IPv6', 'IPv4'],
      ['tradewind-operator', 'with IPv6', 'both'],
      ['tradewind-operator', 'without IPv6', 'IPv4'],
    ] as const)("with the chart's variables, %s on a kernel %s listens on %s", async (name, kernel, families) => {
      const pod = podOf(findManifest(renderManifests(['values-scaling.yaml']), 'Deployment', name));
      const ofChart = (pod?.spec.containers[0]?.env ?? [])
        .filter((each) => ['HOST', 'DUAL_STACK'].includes(each.name))
        .map((each) => [each.name, each.value]);
      const { command, env } = programs[name];
      const variables = [...ofChart, ...Object.entries(env)].flatMap(([key, value]) => ['--env', `${key}=${value}`]);
      const printed = await runNodeInContainer([...kernels[kernel], ...variables], '-e', WATCH, ...command);
      expect(printed.trim()).toBe(families);
    });
  }),
);
