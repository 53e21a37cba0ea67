// Every property test draws the same cases in each run, unless PROPERTY_SEED asks for others.
import * as fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env["PROPERTY_SEED"] ?? 1) });
