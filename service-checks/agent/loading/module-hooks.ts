/** The hook for ES modules. On older versions of Node, it runs in the thread that `module.register` starts. */
import type { InitializeHook, LoadFnOutput, LoadHook } from 'node:module'
import { fileURLToPath } from 'node:url'
import type { MessagePort } from 'node:worker_threads'
import { type MarkSettings, markUnits } from '../inputs/code-units.ts'
import { editSource, isEdited } from './sources.ts'

type Mark = (url: string, source: string) => string

let markInThread: Mark | undefined

/** Edits an ES module as it loads. `mark` is set with `--cache`, and gets the project's own modules. */
export function editModule(url: string, loaded: LoadFnOutput, mark?: Mark): LoadFnOutput {
  const { format, source } = loaded
  if (!source || !format) return loaded
  const readText = (): string => (typeof source === 'string' ? source : new TextDecoder().decode(source))
  if (format === 'module' && isEdited(url)) return { ...loaded, source: editSource(url, readText()) }
  const isOwn = url.startsWith('file:') && !url.includes('/node_modules/')
  if (mark === undefined || !isOwn || format.startsWith('commonjs')) return loaded
  const marked = mark(url, readText())
  return format.startsWith('module') ? { ...loaded, source: marked } : loaded
}

export const initialize: InitializeHook<{ settings: MarkSettings; port: MessagePort } | undefined> = (data) => {
  if (data === undefined) return
  markInThread = (url, source) => {
    const { marked, loaded } = markUnits(fileURLToPath(url), source, data.settings)
    data.port.postMessage(loaded, [])
    return marked
  }
}

export const load: LoadHook = async (url, context, nextLoad) =>
  editModule(url, await nextLoad(url, context), markInThread)
