import type { PackageFile } from './service/package-file.ts'
import type { Scaffold } from './service/scaffold.ts'

const DOCKERFILE = `FROM node:24-bookworm

RUN apt-get update \\
  && apt-get install -y --no-install-recommends postgresql redis-server mariadb-server-core \\
  && rm -rf /var/lib/apt/lists/*
`

const MONGODB = `
# Debian has no MongoDB, and Petrel can run it only on x86-64.
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
RUN [ "$(uname -m)" != x86_64 ] || micromamba create --yes --prefix /opt/mongodb --channel conda-forge mongodb=8.3
ENV PETREL_MONGODB_BIN=/opt/mongodb/bin
`

/** A Linux container with the database servers, for hosts that cannot run them in simulation. */
export function devContainerScaffold(project: PackageFile | undefined): Scaffold {
  const usesMongodb = Object.keys({ ...project?.dependencies, ...project?.devDependencies }).some((name) =>
    name.includes('mongo'),
  )
  const configuration = {
    name: 'Petrel',
    build: { dockerfile: 'Dockerfile' },
    // Docker's default profile does not let a process turn off address randomization, which MongoDB's replays need.
    runArgs: ['--shm-size=3g', ...(usesMongodb ? ['--security-opt=seccomp=unconfined'] : [])],
    // The host's node_modules has binaries for another system.
    mounts: [
      {
        type: 'volume',
        source: `node-modules-\${devcontainerId}`,
        target: `\${containerWorkspaceFolder}/node_modules`,
      },
    ],
    postCreateCommand: 'npm install',
  }
  const files: Scaffold['files'] = [
    ['.devcontainer/Dockerfile', DOCKERFILE + (usesMongodb ? MONGODB : '')],
    ['.devcontainer/devcontainer.json', `${JSON.stringify(configuration, undefined, 2)}\n`],
  ]
  const commands = [
    'npx @devcontainers/cli up --workspace-folder .',
    'npx @devcontainers/cli exec --workspace-folder . npm test',
  ]
  return { files, packages: [], commands }
}
