/** Writes the build context of the image. It holds only code, so keys and data cannot end up in a layer. */
import { realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { packageRoot } from '../../runtime/installation/version.ts'
import { CONTAINER_VARIABLE } from './inside.ts'
import type { ImageOptions } from '../cluster/system/containers.ts'
import { copyCode, copyPackages, dependenciesOf } from './packages.ts'
import { APPLICATION_FOLDER, writeApplication } from './application.ts'
import { WORKING_DIRECTORY } from './nodes.ts'

export const IMAGE_FOLDER = 'image'
export const NODE_IMAGE = 'node:26-slim'
export const DOCKER_CLI_IMAGE = 'docker:29-cli'
/** The user `node` of the official images. As a number, it also works in other images. */
export const CONTAINER_USER_ID = 1000
export const CONTAINER_USER: string = `${CONTAINER_USER_ID}:${CONTAINER_USER_ID}`

/** Copies this installation of Petrel, so that the containers run the same code and the build needs no npm registry. */
export function writeImage(folder: string, options: ImageOptions): void {
  const { optionalPackages = [], applicationFile } = options
  const source = realpathSync(packageRoot())
  const target = join(folder, 'petrel')
  rmSync(target, { recursive: true, force: true })
  for (const part of ['package.json', 'LICENSE', 'bin', 'dist']) copyCode(join(source, part), join(target, part))
  copyPackages([...dependenciesOf(source), ...optionalPackages], source, target, new Map())
  if (applicationFile !== undefined) writeApplication(folder, applicationFile)
  writeFileSync(join(folder, 'Dockerfile'), dockerfile(options))
}

function dockerfile({ hasDockerCli = false, applicationFile }: ImageOptions): string {
  const application = [
    `COPY --chown=${CONTAINER_USER} ${APPLICATION_FOLDER} ${WORKING_DIRECTORY}`,
    `RUN ln -s /opt/petrel ${WORKING_DIRECTORY}/node_modules/petrel`,
  ]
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
    ...(applicationFile === undefined ? [] : application),
    '',
  ].join('\n')
}
