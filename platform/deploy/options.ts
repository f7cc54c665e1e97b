import { z } from 'zod';

const relativePath = z.string().min(1);
const pattern = relativePath.includes('{{name}}');

/**
 * The schema of the default export of `deploy.config.ts`, beside a system's file. All paths except `root` are relative
 * to `root`.
 */
export const deployOptions = z.strictObject({
  /** The folder that images are built from, relative to the system's folder. Default: the nearest with a package.json. */
  root: relativePath.optional(),
  /** The name of the Helm release. Default: the system's name. */
  release: z
    .string()
    .regex(/^[a-z][a-z0-9-]{0,29}$/)
    .optional(),
  chart: relativePath.default('deploy/chart'),
  manifest: relativePath.default('deploy/manifest.json'),
  /** The file of your own values; `false` for none. */
  values: z.union([relativePath, z.literal(false)]).default('deploy/values.yaml'),
  /** The files and folders that images are made of. */
  sources: z.array(relativePath).default(['.']),
  /** The folders among `sources` that only the console, the Jobs and the operator need. */
  toolSources: z.array(relativePath).default([]),
  /** A line about each service, for the chart's values and the labels of images. Generated files list services in this order. */
  descriptions: z.record(z.string(), z.string().regex(/^[^\n"]*$/)).default({}),
  /** Helm values by service, such as `replicas`, that are written into the generated chart's values.yaml. */
  defaults: z.record(z.string(), z.record(z.string(), z.unknown())).default({}),
  /** Builds one image for each service and the gateway from your own template, instead of one shared image. */
  imagePerService: z
    .strictObject({
      /** A Dockerfile with `{{name}}` and `{{description}}`. */
      template: relativePath,
      dockerfile: pattern,
      repository: pattern,
      /** The image of the console, the Jobs and the operator. */
      tools: z.strictObject({ dockerfile: relativePath, repository: z.string() }),
    })
    .optional(),
  /** What `skaffold dev` uses. */
  development: z
    .strictObject({
      /** Whether skaffold.yaml gets file sync and hooks. Default: true, unless `skaffold` or `imagePerService` is set. */
      enabled: z.boolean().optional(),
      /** Where the values for pods that restart on a synced file are written. Default: values-development.yaml of the chart. */
      values: relativePath.optional(),
      /** Further files of values for skaffold, such as the chart's values-scaling.yaml. */
      moreValues: z.array(relativePath).default([]),
      /** Patterns of further files to sync. Any other file that is not code, SQL, JSON or text needs a new image. */
      sync: z.array(relativePath).default([]),
    })
    .prefault({}),
  /** Changes skaffold's configuration before it is written. */
  skaffold: z.custom<(config: SkaffoldConfig) => object>((value) => typeof value === 'function').optional(),
});

export type DeployOptions = z.input<typeof deployOptions>;

export interface SkaffoldArtifact {
  image: string;
  context?: string;
  docker: { dockerfile: string; target?: string };
  sync?: object;
}

export interface SkaffoldProfile {
  name: string;
  activation?: object[];
  build: { artifacts: SkaffoldArtifact[] };
  patches: object[];
}

/** The part of skaffold's configuration that `tradewind generate` writes. */
export interface SkaffoldConfig {
  apiVersion: string;
  kind: 'Config';
  metadata: { name: string };
  build: { tagPolicy: object; local: object; artifacts: SkaffoldArtifact[] };
  deploy: {
    kubeContext: string;
    statusCheckDeadlineSeconds: number;
    helm: { flags: object; hooks?: Record<'before' | 'after', object[]>; releases: object[] };
  };
  portForward: object[];
  resourceSelector: object;
  /** One profile for each service and the gateway, which deploys only that workload, and the profile `production`. */
  profiles: SkaffoldProfile[];
}
