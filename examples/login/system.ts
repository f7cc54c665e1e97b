import { system } from 'tradewind';

export default system('notes', {
  services: ['./people.ts', './notes.ts'],
  roles: ['logged-in'],
  workload: './workload.ts',
});
