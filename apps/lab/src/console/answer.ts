// What the page shows is current, or says that it is not. So all that it fetches goes through here.
import { keepPreviousData, useQuery } from "@tanstack/preact-query";
import { useEffect, useState } from "preact/hooks";
import { ask, Forbidden } from "./ask.ts";

/** An answer is old after this time. A round that waits for frozen nodes takes less. */
const CURRENT_MS = 10_000;
const PAUSE_MS = 2_000;
/** Nodes log each request that they refuse. */
const FORBIDDEN_PAUSE_MS = 60_000;

export interface Answer<T> {
  /** The last one that has come, however old it is. */
  readonly value: T | undefined;
  /** When it was true, by the clock of the browser. */
  readonly atMs: number;
  /** Why there is no current value. Undefined: there is one, or the first one is on its way. */
  readonly failure: string | undefined;
  /** The value still belongs to the path before this one. */
  readonly isPrevious: boolean;
  /** Asks again. Only set if that does not happen by itself. */
  readonly refresh: (() => void) | undefined;
}

interface Asking<T> {
  /** Replaces the plain request for the path. */
  readonly request?: (signal: AbortSignal) => Promise<T>;
  /** How old a value is when it comes. */
  readonly ageOf?: (value: T) => number;
  /** The pause between requests. False: only the visitor asks again, for what counts as a client's request. */
  readonly pauseMs?: number | false;
  /** Goes on while the browser hides the page. */
  readonly inBackground?: boolean;
}

/** Asks for `path` again and again, also after a failure. Without a path, it asks nothing. */
export function useAnswer<T>(path: string | undefined, asking: Asking<T> = {}): Answer<T> {
  const { request = (signal) => ask<T>(path!, signal), ageOf, inBackground } = asking;
  const { pauseMs = PAUSE_MS } = asking;
  const repeats = pauseMs !== false;
  const query = useQuery({
    queryKey: [path],
    enabled: path !== undefined,
    queryFn: async ({ signal }) => {
      const value = await request(signal);
      return { value, atMs: Date.now() - (ageOf?.(value) ?? 0) };
    },
    refetchInterval: ({ state }) =>
      repeats && state.error instanceof Forbidden ? FORBIDDEN_PAUSE_MS : pauseMs,
    refetchOnWindowFocus: repeats,
    refetchIntervalInBackground: inBackground ?? false,
    placeholderData: keepPreviousData,
    // The command runs on this machine, so it answers also if the browser is offline.
    networkMode: "always",
    retry: false,
    gcTime: 0,
  });
  const { value, atMs = 0 } = query.data ?? {};
  const isPrevious = query.isPlaceholderData;
  const mayAge = repeats && value !== undefined && !isPrevious;
  const isOld = useIsPast(mayAge ? atMs + CURRENT_MS : undefined);
  const failure = query.error?.message ?? (isOld ? "No newer answer has come." : undefined);
  const refresh = repeats ? undefined : () => void query.refetch();
  return { value, atMs, failure, isPrevious, refresh };
}

/** Draws the component again at that time. */
function useIsPast(atMs: number | undefined): boolean {
  const [draws, setDraws] = useState(0);
  const isPast = atMs !== undefined && Date.now() >= atMs;
  useEffect(() => {
    if (atMs === undefined || isPast) return;
    const timer = setTimeout(() => setDraws(draws + 1), atMs - Date.now());
    return () => clearTimeout(timer);
  }, [atMs, isPast, draws]);
  return isPast;
}
