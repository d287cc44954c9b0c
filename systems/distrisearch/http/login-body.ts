import { z } from 'zod'

/** A login request. With `isBrowser`, the token is returned in an HttpOnly cookie instead of the body. */
export type Login = { readonly isBrowser: boolean } & (
  | { readonly name: string; readonly password: string }
  | { readonly link: string }
)

const text = z.string().optional()

/**
 * The schema of a login request. It is a single object, because the errors of a union name no field. `username` is the
 * original design's word for `name`.
 */
export const loginBody: z.ZodType<Login, unknown> = z
  .strictObject({ name: text, username: text, password: text, link: text, isBrowser: z.boolean().default(false) })
  .transform(({ name, username, password, link, isBrowser }, context) => {
    const refuse = (field: string, message: string): never => {
      context.addIssue({ code: 'custom', path: [field], message })
      return z.NEVER
    }
    const account = name ?? username
    if (link !== undefined)
      return account === undefined && password === undefined
        ? { link, isBrowser }
        : refuse('link', 'cannot be combined with a name or a password')
    if (account === undefined) return refuse('name', 'is required')
    if (username !== undefined && username !== account) return refuse('username', 'differs from "name"')
    if (password === undefined) return refuse('password', 'is required')
    return { name: account, password, isBrowser }
  })
