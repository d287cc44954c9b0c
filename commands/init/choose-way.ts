/** Decides which kind of test `petrel init` writes. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { PackageFile } from '../service/package-file.ts'
import { frameworkOf } from './page/frameworks.ts'
import { Project } from './page/project.ts'

export type Way = 'page' | 'async' | 'machine' | 'service'

export interface Terminal {
  readonly input: NodeJS.ReadableStream
  readonly output: NodeJS.WritableStream
}

/** In the order of the manual. The first is the default. */
const CHOICES: readonly { readonly way: Way; readonly text: string }[] = [
  { way: 'async', text: "Async nodes      Your application's own code, on a simulated network" },
  { way: 'machine', text: 'A state machine  A protocol that you write for the simulator' },
  { way: 'service', text: 'A service check  A Node.js service and its database' },
]

export function isWebApplication(root: string, project: PackageFile | undefined): boolean {
  const application = new Project(root, project)
  const isVite = application.uses('vite') && existsSync(join(root, 'index.html'))
  return isVite || frameworkOf(application) !== undefined || existsSync(join(root, 'angular.json'))
}

/** Without a terminal, the answer does not depend on the project, because scripts rely on the files. */
export async function chooseWay(
  root: string,
  project: PackageFile | undefined,
  terminal: Terminal | undefined,
): Promise<Way> {
  if (terminal === undefined) return 'machine'
  return isWebApplication(root, project) ? 'page' : await ask(terminal)
}

async function ask({ input, output }: Terminal): Promise<Way> {
  const lines = createInterface({ input, terminal: false })
  const menu = CHOICES.map(({ text }, index) => `  ${index + 1}. ${text}\n`).join('')
  output.write(`What do you want to test?\n${menu}Choose 1, 2 or 3 [1]: `)
  try {
    for await (const line of lines) {
      const choice = CHOICES[Number(line.trim() || 1) - 1]
      output.write(choice === undefined ? 'Type 1, 2 or 3: ' : '\n')
      if (choice !== undefined) return choice.way
    }
  } finally {
    lines.close()
  }
  throw new UsageError(
    'bad-option',
    'Nothing was chosen. Pass --async, --machine or --service to choose without a question.',
  )
}
