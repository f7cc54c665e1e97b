export interface SyncRule {
  src: string;
  dest: string;
  strip?: string;
}

export interface Artifact {
  image: string;
  docker: { dockerfile: string; target?: string };
  sync?: { manual: SyncRule[] };
}

export interface Release {
  name: string;
  chartPath: string;
  namespace: string;
  wait?: boolean;
  valuesFiles?: string[];
  setValues?: Record<string, string>;
  setValueTemplates?: Record<string, string>;
}

export interface Hook {
  host: { command: string[] };
}

export interface PortForward {
  resourceType: string;
  resourceName: string;
  namespace: string;
  port: number;
  localPort: number;
}

/** The parts of a skaffold pipeline that our skaffold.yaml uses. */
export interface Pipeline {
  build: { artifacts: Artifact[]; local: { push: boolean; useDockerCLI: boolean } };
  deploy: {
    kubeContext: string;
    helm: {
      flags: Record<'install' | 'upgrade', string[]>;
      hooks: Record<'before' | 'after', Hook[]>;
      releases: Release[];
    };
  };
  portForward: PortForward[];
}
