import { remote } from 'tradewind';
import { routing } from './contracts.ts';

export default remote(routing, { start: 'python3 routing/app.py', build: './routing', deadline: '5s' });
