import type { LoadFnOutput } from 'node:module'
import { editSource, isEdited } from './sources.ts'

type Mark = (url: string, source: string) => string

/** Edits an ES module as it loads. `mark` is set with `--cache`, and gets every file. */
export function editModule(url: string, loaded: LoadFnOutput, mark?: Mark): LoadFnOutput {
  const { format, source } = loaded
  if (!source || !format) return loaded
  const readText = (): string => (typeof source === 'string' ? source : new TextDecoder().decode(source))
  const isMarked = mark !== undefined && url.startsWith('file:') && !format.startsWith('commonjs')
  const marked = isMarked ? mark(url, readText()) : undefined
  if (format === 'module' && isEdited(url)) return { ...loaded, source: editSource(url, readText()) }
  const isOwn = !url.includes('/node_modules/')
  return marked !== undefined && isOwn && format.startsWith('module') ? { ...loaded, source: marked } : loaded
}
