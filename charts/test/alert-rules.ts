import { renderManifests } from './helm.ts';
import { findManifest } from './manifest.ts';

interface Alert {
  alert?: string;
  expr: string;
  labels: Record<string, string>;
}
interface Rules {
  groups: { rules: Alert[] }[];
}
/** With these two arguments of helm, the chart has all its alerts. */
export const WITH_BACKUPS = '--set=global.postgres.cloudNativePG=true,postgres.backups.bucket=s3://backups';
export const WITH_OPERATOR = '--set=resilience.enabled=true';
export const readRules = (...more: string[]): Rules =>
  findManifest<Rules>(renderManifests([], ...more), 'PrometheusRule', 'tradewind').spec;
export const alertsOf = ({ groups }: Rules) =>
  groups.flatMap(({ rules }) => rules).filter(({ alert }) => alert !== undefined);

export const services = [
  'console',
  'customers',
  'gateway',
  'inventory',
  'notifications',
  'order-history',
  'orders',
  'payments',
  'rabbitmq',
];
export const ofPod = (service: string) => `namespace="tradewind", service="${service}", pod="${service}-1"`;
export const overdue = `sagas_overdue{${ofPod('orders')}, step="refund-payment", queue="payments.refund-payment"}`;
export const up = (service: string) => `up{${ofPod(service)}}`;
