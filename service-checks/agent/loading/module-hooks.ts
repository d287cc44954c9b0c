import type { LoadFnOutput } from 'node:module'
import { editSource, isEdited } from './sources.ts'

type Mark = (url: string, source: string) => string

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
