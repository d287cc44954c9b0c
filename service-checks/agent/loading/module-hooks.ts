/** The hook for ES modules. Before Node 22.15, it runs in the thread that `module.register` starts. */
import type { LoadFnOutput, LoadHook } from 'node:module'
import { editSource, isEdited } from './edits.ts'

export function editModule(url: string, loaded: LoadFnOutput): LoadFnOutput {
  const { format, source } = loaded
  if (format !== 'module' || !source || !isEdited(url)) return loaded
  return { ...loaded, source: editSource(url, typeof source === 'string' ? source : new TextDecoder().decode(source)) }
}

export const load: LoadHook = async (url, context, nextLoad) => editModule(url, await nextLoad(url, context))
