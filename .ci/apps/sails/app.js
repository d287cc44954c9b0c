require('sails').lift(
  {
    port: 3000,
    globals: false,
    hooks: { session: false },
    models: { migrate: 'safe' },
    datastores: { default: { adapter: 'sails-postgresql', url: process.env.DATABASE_URL } },
  },
  (error) => {
    if (error) throw error
  },
)
