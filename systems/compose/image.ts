/** Writes the build context of the image. It holds only code, so keys and data cannot end up in a layer. */
import { cpSync, existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { packageRoot } from '../../runtime/installation/version.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { CONTAINER_VARIABLE } from './inside.ts'
import type { ImageOptions } from '../cluster/system/containers.ts'

export const IMAGE_FOLDER = 'image'
export const NODE_IMAGE = 'node:26-slim'
export const DOCKER_CLI_IMAGE = 'docker:29-cli'
/** The user `node` of the official images. As a number, it also works in other images. */
export const CONTAINER_USER_ID = 1000
export const CONTAINER_USER: string = `${CONTAINER_USER_ID}:${CONTAINER_USER_ID}`
export const WORKING_DIRECTORY = '/srv'

/** Types and source maps are much of the packages' size, and are never loaded. */
const UNUSED_FILE = /\.(d\.[cm]?ts|[cm]?[jt]s\.map)$/

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>
}

/** Copies this installation of Petrel, so that the containers run the same code and the build needs no npm registry. */
export function writeImage(folder: string, { optionalPackages = [], hasDockerCli = false }: ImageOptions): void {
  const source = realpathSync(packageRoot())
  const target = join(folder, 'petrel')
  rmSync(target, { recursive: true, force: true })
  for (const part of ['package.json', 'LICENSE', 'bin', 'dist']) copyCode(join(source, part), join(target, part))
  copyPackages([...dependenciesOf(source), ...optionalPackages], source, target, new Map())
  writeFileSync(join(folder, 'Dockerfile'), dockerfile(hasDockerCli))
}

function dockerfile(hasDockerCli: boolean): string {
  const cliStage = [`ARG DOCKER_CLI_IMAGE=${DOCKER_CLI_IMAGE}`, 'FROM $DOCKER_CLI_IMAGE AS docker-cli']
  return [
    `ARG NODE_IMAGE=${NODE_IMAGE}`,
    ...(hasDockerCli ? cliStage : []),
    'FROM $NODE_IMAGE',
    ...(hasDockerCli ? ['COPY --from=docker-cli /usr/local/bin/docker /usr/local/bin/docker'] : []),
    'RUN ln -s /opt/petrel/bin/petrel.js /usr/local/bin/petrel',
    `ENV ${CONTAINER_VARIABLE}=1`,
    `USER ${CONTAINER_USER}`,
    `WORKDIR ${WORKING_DIRECTORY}`,
    'ENTRYPOINT ["node", "/opt/petrel/bin/petrel.js"]',
    '# The user owns the files, because a strict umask leaves them unreadable for others.',
    `COPY --chown=${CONTAINER_USER} petrel /opt/petrel`,
    '',
  ].join('\n')
}

/**
 * Copies the packages that `source` imports into the `node_modules` of its copy, and then theirs.
 *
 * @param inherited the original folder of each package that `target` already finds in a parent folder
 */
function copyPackages(
  names: readonly string[],
  source: string,
  target: string,
  inherited: ReadonlyMap<string, string>,
): void {
  const needed = names.map((name) => [name, findPackage(name, source)] as const)
  const visible = new Map([...inherited, ...needed])
  for (const [name, folder] of needed) {
    if (inherited.get(name) === folder) continue
    const copy = join(target, 'node_modules', name)
    copyCode(folder, copy)
    copyPackages(dependenciesOf(folder), folder, copy, visible)
  }
}

function dependenciesOf(folder: string): readonly string[] {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest
  const peers = Object.keys(manifest.peerDependencies ?? {})
  const requiredPeers = peers.filter((name) => manifest.peerDependenciesMeta?.[name]?.optional !== true)
  return [...Object.keys(manifest.dependencies ?? {}), ...requiredPeers]
}

function findPackage(name: string, importer: string): string {
  // The slash keeps a package such as punycode from being taken for the built-in module.
  const parents = createRequire(join(importer, 'package.json')).resolve.paths(`${name}/`) ?? []
  const folder = parents.map((parent) => join(parent, name)).find((path) => existsSync(join(path, 'package.json')))
  if (folder !== undefined) return realpathSync(folder)
  throw new UsageError('no-package', `The image needs the package ${name}. Run npm install ${name}.`)
}

function copyCode(source: string, target: string): void {
  const filter = (path: string): boolean => path !== join(source, 'node_modules') && !UNUSED_FILE.test(path)
  cpSync(source, target, { recursive: true, dereference: true, filter })
}
