import { system } from 'tradewind';

export default system('cinema', { platformRole: 'platform', services: ['./shows.ts', './tickets.ts'], tenants: true });
