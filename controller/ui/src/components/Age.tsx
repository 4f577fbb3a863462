import { useEffect, useState } from "preact/hooks";
import { age } from "../model/format";

export function Age({ time }: { time: string }) {
  const [now, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 5000);
    return () => clearInterval(timer);
  }, []);
  return (
    <time dateTime={time} title={new Date(time).toLocaleString()}>
      {age(time, now)}
    </time>
  );
}
