import type * as Declared from './extension.d.ts';
import { href as addressOf } from './address.ts';
import * as api from './api.ts';
import * as format from './format.ts';
import * as action from './parts/action.tsx';
import * as chart from './parts/chart.tsx';
import * as find from './parts/find.tsx';
import * as layout from './parts/layout.tsx';
import * as table from './parts/table.tsx';
import { usePlatform } from './platform.ts';
import * as poll from './poll.ts';
import * as trace from './traces/trace.tsx';
import * as rebuild from './views/rebuild.tsx';

// The exports of `tradewind/console` for the user's pages. Each is checked against the type that users see.

export const pages: typeof Declared.pages = (list) => list;
export const href: typeof Declared.href = addressOf;
export const call: typeof Declared.call = api.call;
export const isUncertain: typeof Declared.isUncertain = api.isUncertain;
export const usePolled: typeof Declared.usePolled = poll.usePolled;
export const useCounts: typeof Declared.useCounts = () => usePlatform().status;
export const Panel: typeof Declared.Panel = layout.Panel;
export const Tabs: typeof Declared.Tabs = layout.Tabs;
export const Badge: typeof Declared.Badge = layout.Badge;
export const Failure: typeof Declared.Failure = layout.Failure;
export const Table: typeof Declared.Table = table.Table;
export const Pager: typeof Declared.Pager = table.Pager;
export const Filter: typeof Declared.Filter = find.Filter;
export const Lookup: typeof Declared.Lookup = find.Lookup;
export const Action: typeof Declared.Action = action.Action;
export const Chart: typeof Declared.Chart = chart.Chart;
export const Trace: typeof Declared.Trace = trace.Trace;
export const RebuildPanel: typeof Declared.RebuildPanel = rebuild.RebuildPanel;
export const formatCount: typeof Declared.formatCount = format.formatCount;
export const formatTime: typeof Declared.formatTime = format.formatTime;
export const formatExactTime: typeof Declared.formatExactTime = format.formatExactTime;
