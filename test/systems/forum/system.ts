import { system } from 'tradewind';

export default system('forum', { services: ['./users.ts', './pages.ts'], workload: './workload.ts' });
