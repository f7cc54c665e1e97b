import { system } from 'tradewind';

export default system('cinema', { services: ['./shows.ts', './tickets.ts'], tenants: true });
