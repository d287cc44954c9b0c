import { basename } from 'node:path'
import { STORES } from '../../stores/databases/stores.ts'
import { readCompose } from '../service/compose.ts'
import type { PackageFile } from '../service/package-file.ts'
import type { Scaffold } from '../service/scaffold.ts'

const DOCKERFILE = `FROM node:26-bookworm

RUN apt-get update \\
  && apt-get install -y --no-install-recommends postgresql redis-server mariadb-server-core \\
  && rm -rf /var/lib/apt/lists/*
`

/** A note if a database image of the project has another version or other extensions than the container's server. */
function differenceFrom(image: string): string | undefined {
  const name = basename(image)
  const store = Object.values(STORES).find(({ project }) => project.name.test(name))
  if (store === undefined || name.startsWith(store.project.containerImage)) return undefined
  const advice =
    store.serverVariable === undefined
      ? ''
      : `, or run the tests outside it with ${store.serverVariable} set to the URL of your Compose service`
  return `Your Compose file uses ${image}, but the container has the equivalent of ${store.project.containerImage}, without further extensions. Edit its Dockerfile${advice}.`
}

/** A Linux container with the database servers, for hosts that cannot run them in simulation. */
export function devContainerScaffold(project: PackageFile | undefined, root: string): Scaffold {
  const words = Object.keys({ ...project?.dependencies, ...project?.devDependencies }).flatMap((name) =>
    name.split(/[@/-]/),
  )
  const extras = Object.values(STORES).flatMap(({ project: { name, container } }) =>
    container !== undefined && words.some((word) => name.test(word)) ? [container] : [],
  )
  const configuration = {
    name: 'Petrel',
    build: { dockerfile: 'Dockerfile' },
    runArgs: ['--shm-size=3g', ...extras.flatMap(({ runArgs }) => runArgs)],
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
    ['.devcontainer/Dockerfile', DOCKERFILE + extras.map(({ dockerfile }) => dockerfile).join('')],
    ['.devcontainer/devcontainer.json', `${JSON.stringify(configuration, undefined, 2)}\n`],
  ]
  const commands = [
    'npx @devcontainers/cli up --workspace-folder .',
    'npx @devcontainers/cli exec --workspace-folder . npm test',
  ]
  return {
    files,
    packages: [],
    commands,
    notes: readCompose([root], {}).flatMap(({ image }) => differenceFrom(image) ?? []),
  }
}
