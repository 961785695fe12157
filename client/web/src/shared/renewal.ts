/**
 * Reloads a page after an upgrade of the nodes. An open page continues with the scripts that it has. It checks whether
 * a reload would give newer ones, and reloads when nothing is lost by that.
 */
import { useEffect, useRef } from "preact/hooks";

/** The average time between two checks. */
const LOOKS_MS = 10 * 60_000;

/** A page that was not touched for this long is not in use. */
const UNTOUCHED_MS = 60_000;

/** The shortest time between two reloads. Without it, a proxy that mixes two versions would cause endless reloads. */
const PAUSE_MS = 10 * 60_000;

const TOUCHES = ["keydown", "pointerdown", "wheel", "touchmove"] as const;

const own = document.querySelector<HTMLScriptElement>("script[type=module]")?.getAttribute("src");

/** The first script of the page that a node serves now; null if the page names none. */
async function served(): Promise<string | null> {
  const answer = await fetch(location.pathname, { cache: "no-cache" });
  return /<script type="module" src="([^"]+)"/.exec(await answer.text())?.[1] ?? null;
}

const wasRenewed = (): boolean => Date.now() - ((history.state as { renewed?: number } | null)?.renewed ?? 0) < PAUSE_MS;

function renew(): void {
  history.replaceState({ renewed: Date.now() }, "");
  location.reload();
}

/** `mayLeave` returns true if a reload would lose or interrupt nothing. */
export function useRenewal(mayLeave: () => boolean): void {
  const asked = useRef(mayLeave);
  asked.current = mayLeave;
  useEffect(() => {
    let [touched, isOlder] = [-UNTOUCHED_MS, false];
    const touch = (): void => { touched = performance.now(); };
    const leave = (): void => {
      const isFree = (): boolean => document.visibilityState === "hidden" || performance.now() - touched >= UNTOUCHED_MS;
      const isDue = (): boolean => isOlder && isFree() && asked.current() && !wasRenewed();
      // A page that works with the other nodes is not given up while its own address serves none.
      if (isDue()) void served().then((script) => script !== null && isDue() && renew(), () => undefined);
    };
    const compare = async (): Promise<void> => {
      const script = await served();
      isOlder ||= script !== null && script !== own;
    };
    const look = async (): Promise<void> => {
      void navigator.serviceWorker?.getRegistration().then((registration) => registration?.update()).catch(() => undefined);
      await compare();
      leave();
    };
    const looks = (): void => void look().catch(() => undefined);
    const seen = (): void => { if (document.visibilityState === "visible") looks(); else leave(); };
    /** A page's content security policy names the nodes. Only a newer page may call a node that joined later. */
    const forbidden = ({ effectiveDirective: rule }: SecurityPolicyViolationEvent): void => { isOlder ||= rule === "connect-src"; };
    const repeated = [setInterval(looks, LOOKS_MS * (0.5 + Math.random())), setInterval(leave, UNTOUCHED_MS / 4)];
    for (const kind of TOUCHES) addEventListener(kind, touch, { passive: true });
    document.addEventListener("visibilitychange", seen);
    navigator.serviceWorker?.addEventListener("controllerchange", looks);
    // A new worker may have taken over while the page started. The reload waits for the timer, because a card that was
    // just typed may not be stored yet.
    if (navigator.serviceWorker?.controller) void compare().catch(() => undefined);
    document.addEventListener("securitypolicyviolation", forbidden);
    return () => {
      for (const timer of repeated) clearInterval(timer);
      for (const kind of TOUCHES) removeEventListener(kind, touch);
      document.removeEventListener("visibilitychange", seen);
      navigator.serviceWorker?.removeEventListener("controllerchange", looks);
      document.removeEventListener("securitypolicyviolation", forbidden);
    };
  }, []);
}

/** Has the browser ask before the page is closed or reloaded, while that would lose something. */
export function useWarningOnLeave(wouldLose: boolean): void {
  useEffect(() => {
    if (!wouldLose) return;
    const warn = (event: BeforeUnloadEvent): void => {
      event.preventDefault();
      // Chrome before version 119 asks only if this is set.
      event.returnValue = true;
    };
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, [wouldLose]);
}
