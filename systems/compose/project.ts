/** Writes the Compose project of a system: the parts that all five have in common. */
import { existsSync, writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { stringify } from 'yaml'
import { readLabel } from '../../runtime/host/data/cluster-files.ts'
import { formatAddress } from '../../runtime/net/addresses/address-book.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Layout } from '../cluster/layout.ts'
import { hasFiles } from '../cluster/setup/first-set-up.ts'
import {
  CONTAINER_USER,
  DOCKER_CLI_IMAGE,
  IMAGE_FOLDER,
  type ImageOptions,
  NODE_IMAGE,
  WORKING_DIRECTORY,
  writeImage,
} from './image.ts'
import { composeFileOf, runsInContainers, writePublished } from './published.ts'

/** Every container has an address of its own, so all nodes use the same ports. */
export const NODE_PORT = 7101
const STATUS_PORT = 9101
/** Enough to tell the clusters of one host apart, and short enough for readable container names. */
const PROJECT_ID_LENGTH = 8
const INIT = 'init'

/** A service that runs a `petrel` command. */
export interface PetrelService {
  readonly name: NodeId
  readonly command: readonly string[]
  readonly healthUrl: string
  readonly hasData: boolean
  readonly published?: { readonly address: Address; readonly containerPort: number } | undefined
  readonly startsAfter?: readonly string[]
  readonly mounts?: readonly string[]
  /** Compose attributes that replace the defaults. */
  readonly attributes?: object
}

export interface ComposePlan extends ImageOptions {
  readonly system: string
  readonly services: readonly PetrelService[]
  readonly networks?: object
  /** Services with other images. Each gets a volume of its own name. */
  readonly otherServices?: Readonly<Record<string, object>>
}

/** A path in the containers. It is in the default directory, so commands there need no `--directory`. */
export function containerPath(system: string, ...parts: readonly string[]): string {
  return posix.join(WORKING_DIRECTORY, 'petrel-data', system, ...parts)
}

/** The cluster id keeps two directories of one system from sharing containers and volumes. */
export function projectNameOf({ idFile }: Layout, system: string): string {
  const label = readLabel(idFile)
  if (label === undefined) throw new UsageError('bad-configuration', `${idFile} is missing. Restore it from a copy.`)
  return `${system}-${label.id.slice(0, PROJECT_ID_LENGTH)}`
}

export function nodeService(system: string, name: NodeId, nodeArguments: readonly string[]): PetrelService {
  return {
    name,
    command: ['node', system, ...nodeArguments, '--metrics', String(STATUS_PORT)],
    healthUrl: `http://127.0.0.1:${STATUS_PORT}/readyz`,
    hasData: true,
  }
}

/** A cluster cannot move into or out of containers, because its data would stay behind. Nor are other files replaced. */
export function refuseOtherKind(layout: Layout, wantsContainers: boolean): void {
  const { directory } = layout
  if (wantsContainers === runsInContainers(layout)) return
  if (!wantsContainers)
    throw new UsageError('in-containers', `${directory} runs in containers. Add --compose, or use another --directory.`)
  const folders = [layout.configuration, layout.data, join(directory, IMAGE_FOLDER)]
  const taken = existsSync(composeFileOf(layout)) ? composeFileOf(layout) : folders.find((folder) => hasFiles(folder))
  if (taken !== undefined)
    throw new UsageError('already-set-up', `${taken} was not written with --compose. Use another --directory.`)
}

export function writeProject(layout: Layout, plan: ComposePlan): void {
  const addresses = plan.services.flatMap(({ published }) => published?.address ?? [])
  writePublished(layout, addresses)
  const ignoreFile = join(layout.directory, '.gitignore')
  if (!existsSync(ignoreFile)) writeFileSync(ignoreFile, `/configuration\n/data\n/${IMAGE_FOLDER}/petrel\n`)
  writeImage(join(layout.directory, IMAGE_FOLDER), plan)
  const header = '# Written by petrel setup --compose. Put your own changes in compose.override.yaml.\n'
  // YAML 1.1 quotes the restart policy "no", which some parsers would read as false.
  const yaml = stringify(composeDocument(layout, plan), { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 })
  writeFileSync(composeFileOf(layout), header + yaml)
}

function composeDocument(layout: Layout, plan: ComposePlan): object {
  const { system, services, networks, otherServices = {} } = plan
  const project = projectNameOf(layout, system)
  const image = `localhost/${project}`
  const nodes = services.filter(({ hasData }) => hasData).map(({ name }) => name)
  const volumes = ['configuration', ...nodes, ...Object.keys(otherServices)]
  return {
    name: project,
    services: {
      [INIT]: { image, ...initService(plan, nodes, existsSync(layout.data)) },
      ...otherServices,
      ...Object.fromEntries(services.map((service) => [service.name, { image, ...attributesOf(system, service) }])),
    },
    networks,
    volumes: Object.fromEntries(volumes.map((volume) => [volume, {}])),
  }
}

function volumesOf(system: string, nodes: readonly NodeId[]): readonly string[] {
  return [
    `configuration:${containerPath(system, 'configuration')}`,
    ...nodes.map((node) => `${node}:${containerPath(system, 'data', node)}`),
  ]
}

/** Builds the image and fills the volumes. It runs as root, because only their owner can read the keys on the host. */
function initService({ system, hasDockerCli }: ComposePlan, nodes: readonly NodeId[], hasDisks: boolean): object {
  const copyDisks = [
    '# Only a new cluster gets initial disks. A node that lost its volume must not start as if it were new.',
    'if [ -z "$$(find data -mindepth 2 -maxdepth 2)" ]; then',
    '  cp -R /setup/data/. data',
    `  chown -R ${CONTAINER_USER} data`,
    'fi',
  ]
  const script = [
    'cp -R /setup/configuration/. configuration',
    `chown -R ${CONTAINER_USER} configuration`,
    ...(hasDisks ? copyDisks : []),
    `chown ${CONTAINER_USER} data/*`,
    'chmod 700 data/*',
  ]
  const args = {
    NODE_IMAGE: `\${NODE_IMAGE:-${NODE_IMAGE}}`,
    ...(hasDockerCli === true && { DOCKER_CLI_IMAGE: `\${DOCKER_CLI_IMAGE:-${DOCKER_CLI_IMAGE}}` }),
  }
  const folders = hasDisks ? ['configuration', 'data'] : ['configuration']
  return {
    build: { context: IMAGE_FOLDER, args },
    pull_policy: 'never',
    user: '0:0',
    network_mode: 'none',
    working_dir: containerPath(system),
    entrypoint: ['sh', '-ec', script.join('\n')],
    volumes: [...folders.map((folder) => `./${folder}:/setup/${folder}:ro`), ...volumesOf(system, nodes)],
  }
}

function attributesOf(system: string, service: PetrelService): object {
  const { name, command, healthUrl, hasData, published, startsAfter = [], mounts = [] } = service
  return {
    pull_policy: 'never',
    command,
    hostname: name,
    // As process 1, Node would ignore SIGTERM until it has installed its handler.
    init: true,
    restart: 'unless-stopped',
    cap_drop: ['ALL'],
    security_opt: ['no-new-privileges'],
    depends_on: {
      [INIT]: { condition: 'service_completed_successfully' },
      ...Object.fromEntries(startsAfter.map((other) => [other, { condition: 'service_started' }])),
    },
    volumes: [...volumesOf(system, hasData ? [name] : []), ...mounts],
    ports: published && [`${formatAddress(published.address)}:${published.containerPort}`],
    // The script has no spaces, because Podman 4 splits the arguments of a health check at them.
    healthcheck: healthCheck(['node', '-e', `fetch('${healthUrl}').then(({ok})=>process.exit(ok?0:1))`]),
    ...service.attributes,
  }
}

/** Each check starts a process, so they are infrequent. The start period allows for a long journal. */
export function healthCheck(command: readonly string[]): object {
  return { test: ['CMD', ...command], interval: '10s', timeout: '10s', start_period: '60s' }
}
