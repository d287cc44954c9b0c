/**
 * Runs test files in the order of their paths. By default, jest and vitest order them by their last results, and the
 * order decides which requests Petrel checks. A project's own sequencer still has the last word.
 */
import { type Exports, wrapMethod } from '../packages/wrapping.ts'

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
