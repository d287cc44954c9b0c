/** Never executed: Vite only analyses this module, and so learns that it depends on these files. See watch-mode.ts. */
// @ts-expect-error Vite recognizes only this exact spelling, and its types are not a dependency.
export const watched: unknown = import.meta.glob(
  [
    '/**/*.{js,mjs,cjs,jsx,ts,mts,cts,tsx,sql,prisma,lua,proto,graphql}',
    '/**/{src,config,migrations}/**/*.{json,yaml,yml}',
    '!**/*.{test,spec}.*',
    '!**/coverage/**',
  ],
  { query: '?raw' },
)
