import { system, upstream } from 'tradewind';
import { kept, program } from './contracts.ts';

export default system('laundry', {
  services: ['./machines.ts', './counter.ts'],
  upstreams: [upstream('prices', { roles: ['customer'], strip: true, ...program })],
  ...kept,
});
