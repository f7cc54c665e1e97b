import { openTasks } from '@tradewind/service-runner/open-ports.ts';
import { runService } from '@tradewind/service-runner/run.ts';
import { config } from './config.ts';
import { openPostgresNotifications } from './model/postgres/model.ts';
import { notifications } from './factory.ts';

await runService(
  {
    name: 'notifications',
    config,
    async open(settings, resources) {
      const [tasks, model] = await Promise.all([
        openTasks(settings, resources),
        resources.openDatabase(settings.DATABASE_URL, (url) =>
          openPostgresNotifications({ url, watch: resources.watch }),
        ),
      ]);
      return notifications({ tasks, model }, resources.runtime, { prefetch: settings.PREFETCH });
    },
  },
  process.env,
);
