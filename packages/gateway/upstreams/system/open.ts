import { readConfig } from '@tradewind/chassis/config.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { programSettings } from '@tradewind/core/programs/program.ts';
import type { Upstream } from '@tradewind/core/programs/upstream.ts';
import { peersConfig } from '@tradewind/host/config.ts';
import { z } from 'zod';
import { admissionConfig } from '../../config.ts';
import type { Upstreams } from '../forward.ts';

/** An upstream that hangs holds at most this share of the gateway's requests in flight. */
const MAX_SHARE = 0.5;

/**
 * Opens a balancing client for each upstream. The programs need not run yet.
 * @throws CodedError `config-invalid`
 */
export async function openUpstreams(
  { upstreams = [] }: { upstreams?: readonly Upstream[] },
  env: Record<string, string | undefined>,
  runtime: ServiceRuntime,
): Promise<Upstreams & { close(): Promise<void> }> {
  const opened = await Promise.all(
    upstreams.map(async ({ program }) => {
      const { openProgramClient } = await import('@tradewind/balancer/undici/program-client.ts');
      const limits = readConfig(z.object({ ...peersConfig, IN_FLIGHT: admissionConfig.IN_FLIGHT }), env);
      const { BALANCING: strategy, SERVICE_IN_FLIGHT: maxInFlight = Math.ceil(MAX_SHARE * limits.IN_FLIGHT) } = limits;
      const { name, health, urlVariable, secretVariable } = program;
      const { [urlVariable]: url = '', [secretVariable]: secret } = readConfig(z.object(programSettings(program)), env);
      const http = openProgramClient({ url, health }, { ...runtime, strategy, maxInFlight });
      return [name, { http, secret, keepsHost: !/https:/i.test(url) }] as const;
    }),
  );
  const close = async () => void (await Promise.all(opened.map(([, { http }]) => http.close())));
  return Object.assign(new Map(opened), { close });
}
