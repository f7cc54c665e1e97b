import { systemClock } from '../system/clock.ts';
import { httpClientConformance } from './client.conformance.ts';
import { createInProcessHttpClient } from './in-process-client.ts';

httpClientConformance('direct call', (shop) =>
  Promise.resolve({
    http: createInProcessHttpClient((service) => (service === 'shop' ? shop : undefined), systemClock),
    close: () => Promise.resolve(),
  }),
);
