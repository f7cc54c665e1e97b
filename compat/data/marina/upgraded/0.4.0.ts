import { system } from 'tradewind';

export default system('marina', {
  services: ['../berths.ts'],
  roles: ['warden', 'platform'],
  tenants: true,
  platformRole: 'platform',
});
