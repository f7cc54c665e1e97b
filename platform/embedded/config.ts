import path from 'node:path';
import { readConfig } from '@tradewind/chassis/config.ts';
import { readWholeNumber } from '@tradewind/host/read-whole-number.ts';
import { gatewayConfigOf } from '@tradewind/gateway/config.ts';
import { config as orders } from '@tradewind/orders/config.ts';
import type { OrdersApiSettings } from '@tradewind/compose/fleet/environment.ts';

export interface EmbeddedConfig {
  port: number;
  data: string;
  corsOrigins?: string[];
  ordersApi?: OrdersApiSettings;
  telemetry?: Record<string, string>;
  replicas?: { orders: number; 'order-history': number; gateway: number };
}

/**
 * Reads PORT, DATA, REPLICAS, CORS_ORIGINS, CUSTOMER_ORDER_IDS, ORDER_LOCATION and the variables of OpenTelemetry.
 * @throws Error with one line, for a user, when one is wrong.
 */
export function embeddedConfig(env: NodeJS.ProcessEnv): EmbeddedConfig {
  const port = readWholeNumber(env, 'PORT', { fallback: 8080, low: 0, high: 65_535 });
  const { CORS_ORIGINS: corsOrigins } = readConfig(gatewayConfigOf({ services: [] }).pick({ CORS_ORIGINS: true }), env);
  const ordersApi = readConfig(orders.pick({ CUSTOMER_ORDER_IDS: true, ORDER_LOCATION: true }), env);
  const telemetry = Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => (name.startsWith('OTEL_') && value ? [[name, value]] : [])),
  );
  const replicas = readWholeNumber(env, 'REPLICAS', { fallback: 1, low: 1, high: 5 });
  return {
    port,
    data: path.resolve(env.DATA || '.tradewind'),
    ...(replicas > 1 && { replicas: { orders: replicas, 'order-history': replicas, gateway: 2 } }),
    ...(corsOrigins && { corsOrigins }),
    ...((env.CUSTOMER_ORDER_IDS || env.ORDER_LOCATION) && { ordersApi }),
    ...(Object.keys(telemetry).length > 0 && { telemetry }),
  };
}
