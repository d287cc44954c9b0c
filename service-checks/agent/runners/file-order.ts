/**
 * Runs test files one at a time, in the order of their paths. The order decides which requests Petrel checks, and would
 * otherwise depend on the last results and on the timing of workers. A project's own sequencer still has the last word.
 */
import { type Exports, wrapMethod } from '../packages/wrapping.ts'
import { state } from '../state.ts'

interface VitestFile {
  readonly moduleId: string
  readonly project?: {
    readonly name: string
    readonly config?: { readonly sequence?: { readonly groupOrder?: number } }
  }
}

/** Unlike `localeCompare`, this is the same on every host. */
function compareTexts(a = '', b = ''): number {
  return Number(a > b) - Number(a < b)
}

export function orderJestFiles({ default: Sequencer }: Exports): void {
  wrapMethod(Sequencer.prototype, 'sort', (proceed) => {
    const files = proceed() as { readonly path: string }[]
    return files.sort((a, b) => compareTexts(a.path, b.path))
  })
}

export function orderVitestFiles({ BaseSequencer }: Exports): void {
  wrapMethod(BaseSequencer.prototype, 'sort', async (proceed) => {
    const files = (await proceed()) as VitestFile[]
    return files.sort(compareVitestFiles)
  })
}

/** Groups and projects keep the order that vitest gives them. */
function compareVitestFiles(a: VitestFile, b: VitestFile): number {
  const groupOf = ({ project }: VitestFile): number => project?.config?.sequence?.groupOrder ?? 0
  return (
    groupOf(a) - groupOf(b) || compareTexts(a.project?.name, b.project?.name) || compareTexts(a.moduleId, b.moduleId)
  )
}

/** A worker is kept if jest has chosen to use one, because it ends workers that a test has left with open handles. */
export function limitJestWorkers(runner: Exports): void {
  if (!state.isParallel) runner._globalConfig = { ...runner._globalConfig, maxWorkers: 1 }
}

/** `config` is the resolved configuration of vitest, or of one of its projects. */
export function limitVitestWorkers(config: Exports): void {
  if (state.isParallel) return
  Object.assign(config, { fileParallelism: false, minWorkers: 1, maxWorkers: 1 })
  // Up to version 3, the limits of a pool take precedence.
  for (const pool of Object.values<object | undefined>(config.poolOptions ?? {}))
    Object.assign(pool ?? {}, { minForks: 1, maxForks: 1, minThreads: 1, maxThreads: 1 })
}

export function limitMochaWorkers(prototype: object): void {
  wrapMethod(prototype, 'run', (proceed, _parameters, mocha: Exports) => {
    if (!state.isParallel) mocha.options.jobs = 1
    return proceed()
  })
}
