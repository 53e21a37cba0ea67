import type { Server, ServiceDefinition, UntypedServiceImplementation } from "@grpc/grpc-js";

type Handler = Parameters<Server["register"]>[1];

/** A service of a library, which can add itself to a server of grpc-js. */
interface LibraryService {
  addToServer(server: Pick<Server, "addService">): void;
}

interface LibraryMethod {
  readonly handle: Handler;
  readonly serialize: (response: unknown) => Buffer;
  readonly deserialize: (request: Buffer) => unknown;
}

/**
 * Serves methods of a library that is loaded at the first call. Most nodes are never asked for their reflection, and
 * the libraries for it and for health checks would take a third of the CPU of a node's start.
 *
 * `methods` says for each path which kind of call it is, in the words of grpc-js.
 */
export function addLibraryService(
  server: Server,
  methods: Readonly<Record<string, "unary" | "serverStream" | "bidi">>,
  load: () => LibraryService,
): void {
  let loaded: Map<string, LibraryMethod> | undefined;
  const methodAt = (path: string): LibraryMethod => {
    loaded ??= methodsOf(load());
    return loaded.get(path)!;
  };
  for (const [path, kind] of Object.entries(methods)) {
    server.register(
      path,
      ((...call: [never, never]) => methodAt(path).handle(...call)) as Handler,
      (response: unknown) => methodAt(path).serialize(response),
      (request: Buffer) => methodAt(path).deserialize(request),
      kind,
    );
  }
}

/** The methods by their paths. */
function methodsOf(service: LibraryService): Map<string, LibraryMethod> {
  const methods = new Map<string, LibraryMethod>();
  const addService = (definition: ServiceDefinition, handlers: UntypedServiceImplementation) => {
    for (const [name, method] of Object.entries(definition)) {
      methods.set(method.path, {
        handle: (handlers[name] ?? handlers[method.originalName!])!,
        serialize: method.responseSerialize,
        deserialize: method.requestDeserialize,
      });
    }
  };
  service.addToServer({ addService });
  return methods;
}
