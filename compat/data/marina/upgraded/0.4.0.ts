import { system } from 'tradewind';

export default system('marina', {
  services: ['../berths.ts'],
  roles: ['warden'],
  tenants: true,
  platformRole: 'platform',
});
