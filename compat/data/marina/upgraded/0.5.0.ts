import { system } from 'tradewind';

export default system('marina', {
  services: ['../berths.ts', '../office.ts'],
  roles: ['warden'],
  tenants: true,
  platformRole: 'platform',
});
