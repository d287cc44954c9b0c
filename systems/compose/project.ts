/** Writes the Compose project of a system: the parts that all five have in common. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { readLabel } from '../../runtime/host/data/cluster-files.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Layout } from '../cluster/layout.ts'
import { hasFiles } from '../cluster/setup/first-set-up.ts'
import { CONTAINER_USER, DOCKER_CLI_IMAGE, IMAGE_FOLDER, NODE_IMAGE, writeImage } from './image.ts'
import { type DiskCopy, planDiskCopy, RESTORE_FOLDER } from './initial-disks.ts'
import { MONITORING_NETWORK, writeMonitoring } from './monitoring/monitoring.ts'
import { composeFileOf, runsInContainers, writePublished } from './published.ts'
import { healthCheck, LOGGING, UNPRIVILEGED } from './service.ts'
import type { ComposePlan, PetrelService } from '../cluster/system/containers.ts'
import { containerPath } from './nodes.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

const STATUS_PORT = 9101
/** Enough to tell the clusters of one host apart, and short enough for readable container names. */
const PROJECT_ID_LENGTH = 8
const INIT = 'init'

/** The cluster id keeps two directories of one system from sharing containers and volumes. */
export function projectNameOf({ idFile }: Layout, system: string): string {
  const label = readLabel(idFile)
  if (label === undefined) throw new UsageError('bad-configuration', `${idFile} is missing. Restore it from a copy.`)
  return `${system}-${label.id.slice(0, PROJECT_ID_LENGTH)}`
}

function isNode({ healthUrl }: PetrelService): boolean {
  return healthUrl === undefined
}

/** Metrics have no authentication. They listen on loopback or, for Prometheus, on the nodes' network and no other. */
function statusAddressOf({ name, internalName = name }: PetrelService, isMonitored: boolean): string {
  return formatAddress({ host: isMonitored ? internalName : '127.0.0.1', port: STATUS_PORT })
}

/** A cluster cannot move into or out of containers, because its data would stay behind. Nor are other files replaced. */
export function refuseOtherKind(layout: Layout, wantsContainers: boolean): void {
  const { directory } = layout
  if (wantsContainers === runsInContainers(layout)) return
  if (!wantsContainers)
    throw new UsageError('in-containers', `${directory} runs in containers. Add --compose, or use another --directory.`)
  const folders = [layout.configuration, layout.data, join(directory, IMAGE_FOLDER)]
  const taken = pathExists(composeFileOf(layout)) ? composeFileOf(layout) : folders.find((folder) => hasFiles(folder))
  if (taken !== undefined)
    throw new UsageError('already-set-up', `${taken} was not written with --compose. Use another --directory.`)
}

/** @param grafana where Grafana is published, if the project has monitoring */
export function writeProject(layout: Layout, plan: ComposePlan, grafana?: Address): void {
  writeComposeFile(layout, plan, grafana)
  const ignoreFile = join(layout.directory, '.gitignore')
  const ignored = [
    'configuration',
    'data',
    RESTORE_FOLDER,
    `${IMAGE_FOLDER}/petrel`,
    ...(plan.applicationFile === undefined ? [] : [`${IMAGE_FOLDER}/application`, '.env']),
  ]
  if (!pathExists(ignoreFile)) writeFileSync(ignoreFile, ignored.map((path) => `/${path}\n`).join(''))
  writeImage(join(layout.directory, IMAGE_FOLDER), plan)
}

/** Like `writeProject`, but leaves the image as it is. */
export function writeComposeFile(layout: Layout, plan: ComposePlan, grafana?: Address): void {
  const addresses = plan.services.flatMap(({ published }) => published?.address ?? [])
  const document = composeDocument(
    layout,
    grafana ? withMonitoring(layout, plan, grafana) : plan,
    grafana !== undefined,
  )
  writePublished(layout, addresses)
  const header = '# Written by petrel setup --compose. Put your own changes in compose.override.yaml.\n'
  // YAML 1.1 quotes the restart policy "no", which some parsers would read as false.
  const yaml = stringify(document, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 })
  writeFileSync(composeFileOf(layout), header + yaml)
}

function withMonitoring(layout: Layout, plan: ComposePlan, grafana: Address): ComposePlan {
  const { system, panels, nodeNetwork = 'default' } = plan
  const targets = new Map(plan.services.filter(isNode).map((node) => [node.name, statusAddressOf(node, true)]))
  const services = writeMonitoring(layout, { system, panels, targets, nodeNetwork, grafana })
  return {
    ...plan,
    networks: { ...plan.networks, [MONITORING_NETWORK]: {} },
    otherServices: { ...plan.otherServices, ...services },
  }
}

function composeDocument(layout: Layout, plan: ComposePlan, isMonitored: boolean): object {
  const { system, services, networks, otherServices = {}, removedNodes = [] } = plan
  const project = projectNameOf(layout, system)
  const image = `localhost/${project}`
  const nodes = [...services.filter(isNode).map(({ name }) => name), ...removedNodes]
  const volumes = ['configuration', ...nodes, ...Object.keys(otherServices)]
  return {
    name: project,
    services: {
      [INIT]: { image, ...initService(plan, nodes, planDiskCopy(layout)) },
      ...otherServices,
      ...Object.fromEntries(
        services.map((service) => [service.name, { image, ...attributesOf(system, service, isMonitored) }]),
      ),
      ...Object.fromEntries(removedNodes.map((node) => [node, { image, pull_policy: 'never', scale: 0 }])),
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
function initService(plan: ComposePlan, nodes: readonly NodeId[], disks: DiskCopy): object {
  const { system, hasDockerCli, removedNodes = [] } = plan
  const script = [
    'cp -R /setup/configuration/. configuration',
    `chown -R ${CONTAINER_USER} configuration`,
    ...removedNodes.map((node) => `find configuration -name ${node}.json -delete`),
    ...disks.script,
    `chown ${CONTAINER_USER} data/*`,
    'chmod 700 data/*',
  ]
  const args = {
    NODE_IMAGE: `\${NODE_IMAGE:-${NODE_IMAGE}}`,
    ...(hasDockerCli === true && { DOCKER_CLI_IMAGE: `\${DOCKER_CLI_IMAGE:-${DOCKER_CLI_IMAGE}}` }),
  }
  return {
    build: { context: IMAGE_FOLDER, args },
    pull_policy: 'never',
    user: '0:0',
    network_mode: 'none',
    logging: LOGGING,
    working_dir: containerPath(system),
    entrypoint: ['sh', '-ec', script.join('\n')],
    volumes: ['./configuration:/setup/configuration:ro', ...disks.mounts, ...volumesOf(system, nodes)],
  }
}

function attributesOf(system: string, service: PetrelService, isMonitored: boolean): object {
  const status = statusAddressOf(service, isMonitored)
  const { name, command, healthUrl = `http://${status}/readyz`, published, startsAfter = [], mounts = [] } = service
  return {
    pull_policy: 'never',
    command: isNode(service) ? [...command, '--metrics', status] : command,
    hostname: name,
    // As process 1, Node would ignore SIGTERM until it has installed its handler.
    init: true,
    restart: 'unless-stopped',
    ...UNPRIVILEGED,
    logging: LOGGING,
    depends_on: {
      [INIT]: { condition: 'service_completed_successfully' },
      ...Object.fromEntries(startsAfter.map((other) => [other, { condition: 'service_started' }])),
    },
    volumes: [...volumesOf(system, isNode(service) ? [name] : []), ...mounts],
    ports: published && [`${formatAddress(published.address)}:${published.containerPort}`],
    healthcheck: healthCheck(['node', '-e', healthScript(healthUrl, service.healthTokenFile)]),
    ...service.attributes,
  }
}

/** The script has no spaces, because Podman 4 splits the arguments of a health check at them. */
function healthScript(url: string, tokenFile: string | undefined): string {
  const credential = `,{headers:{authorization:'Bearer\\x20'+fs.readFileSync('${tokenFile}')}}`
  return `fetch('${url}'${tokenFile === undefined ? '' : credential}).then(({ok})=>process.exit(ok?0:1))`
}
